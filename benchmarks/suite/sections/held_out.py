"""Scores the real logs that no rule or model was tuned on, in the same way as the others."""

import tomllib
from collections.abc import Iterator

from suite.context import EXPECTED, Context
from suite.page import Table
from suite.sections.real_logs import score, score_table


def measure(context: Context) -> Iterator[Table]:
    sets = tomllib.loads((EXPECTED / "held-out.toml").read_text())
    names = list(sets)

    scores = {}
    for name in context.size(names, quick=names[:1]):
        logs = context.data(f"held-out/{name}/logs")
        # Logs that `detect` cannot analyze count as misses.
        detection = context.detect(logs, *sets[name].get("options", []), exit_codes=(0, 1))
        scores[name] = score(sets[name], detection)
    yield score_table("held-out", scores)
