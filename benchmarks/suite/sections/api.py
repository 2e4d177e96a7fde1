"""Tabulates the latency of requests and streams on a busy node."""

from collections.abc import Iterator

from suite.cluster import run_scenario
from suite.context import Context, extract
from suite.page import Table, at_most

PHASES = {"Users": ["requests"], "Streams": ["streams"], "Both": ["requests", "streams"]}
GOAL_P95_MILLIS = {"requests": 50, "streams": 100}


def measure(context: Context) -> Iterator[Table]:
    output = run_scenario(context, "api_load", phase_seconds=context.size(20, quick=10))

    header = ["Load", "Latency of", "p50", "p95", "p99", "Goal for p95", "The node uses"]
    table = Table("api", header)
    for phase, kinds in PHASES.items():
        report = extract(rf"(?ms)^{phase}$.*?the node uses (?P<usage>.*?)$", output)
        for kind in kinds:
            percentiles = extract(rf"{kind}: p50 (\S+), p95 (\S+), p99 (\S+),", report[0])
            p50, p95, p99 = map(float, percentiles.groups())
            goal = GOAL_P95_MILLIS[kind]
            cells = [f"{p50:.0f} ms", at_most(p95, goal, "{:.0f} ms"), f"{p99:.0f} ms"]
            table.add(phase, kind.capitalize(), *cells, f"{goal} ms", report["usage"])
    yield table
