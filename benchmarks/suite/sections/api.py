"""Tabulates the latency of requests and streams on a busy node."""

import math
from collections.abc import Iterator

from suite.cluster import run_scenario
from suite.context import Context, extract
from suite.page import Table

PHASES = {
    "100 users": ["requests"],
    "100 streams": ["streams"],
    "100 users and streams": ["requests", "streams"],
    "1,000 users": ["requests"],
    "1,000 streams": ["streams"],
    "1,000 users and streams": ["requests", "streams"],
    "10,000 users": ["requests"],
    "10,000 streams": ["streams"],
}


def latency(millis: float) -> str:
    return "Refused" if math.isinf(millis) else f"{millis:,.0f} ms"


def measure(context: Context) -> Iterator[Table]:
    output = run_scenario(context, "api_load", phase_seconds=context.size(20, quick=10))

    header = ["Load", "Latency of", "p50", "p95", "p99", "The node uses"]
    table = Table("api", header)
    for phase, kinds in PHASES.items():
        report = extract(rf"(?ms)^{phase}$.*?the node uses (?P<usage>.*?)$", output)
        for kind in kinds:
            percentiles = extract(rf"{kind}: p50 (\S+), p95 (\S+), p99 (\S+),", report[0])
            cells = [latency(float(millis)) for millis in percentiles.groups()]
            table.add(phase, kind.capitalize(), *cells, report["usage"])
    yield table
