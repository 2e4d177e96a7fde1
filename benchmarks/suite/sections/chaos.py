"""Runs a sample of the chaos experiments."""

import json
import time
from collections.abc import Iterator

from suite.context import Context
from suite.page import Table, errors

SEEDS = {"whole-node": 4}

# Passed, failed and inconclusive are all results.
VERDICT_EXIT_CODES = (0, 1, 2)


def measure(context: Context) -> Iterator[Table]:
    header = ["Experiment", "Seeds", "Passed", "Failed", "Inconclusive", "Seeds per minute"]
    table = Table("chaos", header)
    for name, seeds in context.size(SEEDS, quick={"whole-node": 1}).items():
        options = [f"--seeds=1..{seeds}", "--output=json"]
        command = [str(context.binary), "simulate", "run", name, *options]
        started = time.monotonic()
        report = json.loads(context.run(command, exit_codes=VERDICT_EXIT_CODES))
        rate = round(report["seeds"] * 60 / (time.monotonic() - started))

        verdicts = [report["passed"], errors(report["failed"]), errors(report["inconclusive"])]
        table.add(f"`{name}`", f"1 to {seeds}", *verdicts, rate)
    yield table
