"""Counts the false findings that stay in the queue after two weeks of labels."""

from collections.abc import Iterator

from suite.cluster import run_scenario
from suite.context import Context, extract
from suite.page import Table, all_of, share

RESULT = r"(\d+) of (\d+) false findings queued .*; (\d+) of (\d+) attacks queued"


def measure(context: Context) -> Iterator[Table]:
    header = ["Seed", "False findings in the queue", "Reduction", "Attacks in the queue"]
    table = Table("noise", header)
    for seed in context.size([101, 102], quick=[101]):
        output = run_scenario(context, "noisy_month", seed=seed)
        queued, false, found, attacks = map(int, extract(RESULT, output).groups())
        table.add(seed, share(queued, false), f"{1 - queued / false:.1%}", all_of(found, attacks))
    yield table
