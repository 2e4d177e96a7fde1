"""Tabulates the time until an attacker is refused, and the gain from selecting the playbook."""

import os
from collections.abc import Iterator

from suite.cluster import run_scenario
from suite.context import Context, SectionError, extract, require_programs
from suite.page import Table, all_of

PLAYBOOKS = {"Break-in": "block address", "Stolen key": "deny in iam"}


def containment_table(output: str) -> Table:
    header = ["Attack", "Path", "Mean from the first event", "Maximum", "Verified runs"]
    table = Table("containment", header)
    for attack, playbook in PLAYBOOKS.items():
        for path in ("automatic", "manual"):
            times = extract(rf"{playbook}, {path}: mean (\S+ s), maximum (\S+ s)", output)
            runs = extract(rf"{playbook}, {path}: (\d+) of (\d+) runs verified", output)
            table.add(attack, path.capitalize(), *times.groups(), all_of(*map(int, runs.groups())))
    return table


def selector_table(output: str) -> Table:
    fixed = extract(r"fixed choice: (\d+ of \d+) runs verified", output)[1]
    selected = extract(r"selector: (\d+ of \d+) runs verified", output)[1]
    gain, margin = extract(r"the selector gains (\S+) ± (\S+) percentage points", output).groups()

    table = Table("selector", ["Contained by the fixed choice", "By the selector", "Gain"])
    table.add(fixed, selected, f"{gain} ± {margin} points")
    return table


def measure(context: Context) -> Iterator[Table]:
    require_programs("ip", "nft", "aws", "moto_server")
    if os.geteuid() != 0:
        raise SectionError("its network namespace needs root")

    attacks = context.size(80, quick=4)
    output = run_scenario(context, "response_times", trials=context.rounds, selector_trials=attacks)
    yield containment_table(output)
    yield selector_table(output)
