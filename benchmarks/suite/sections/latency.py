"""Measures the time to a verdict, and the time to commit a change to the control log."""

import json
from collections.abc import Iterator
from functools import partial
from statistics import quantiles

from suite.cluster import Api, up
from suite.context import Context, extract
from suite.page import Table
from suite.timing import timed

EVENTS_PER_SECOND = 10_000
ROUND_TRIP_MILLIS = [0, 80]


def time_verdicts(context: Context) -> list[float]:
    events = context.size(300_000, quick=20_000)
    output = context.watchfire(f"bench --events {events} --rate {EVENTS_PER_SECOND}")
    percentiles = extract(r"latency at .*: p50 (\S+), p95 (\S+), p99 (\S+),", output)
    return [float(millis) for millis in percentiles.groups()]


def time_changes(context: Context, round_trip: int) -> list[float]:
    with up(context, f"--wan {round_trip}ms") as nodes:
        status = json.loads(context.watchfire("cluster status --output json"))
        leader = next(name for name, node in status.items() if node["role"] == "leader")
        api = Api(context, nodes[leader], "admin")

        millis = []
        for number in range(context.size(200, quick=20)):
            body = json.dumps({"overflow": number % 2 == 0}).encode()
            millis.append(timed(partial(api.call, "PATCH", "/api/v1/sites/eu", body)).wall * 1e3)
    percentiles = quantiles(millis, n=100)
    return [percentiles[percent - 1] for percent in (50, 95, 99)]


def measure(context: Context) -> Iterator[Table]:
    table = Table("latency", ["Latency of", "p50", "p95", "p99"])

    def add(title: str, percentiles: list[float]) -> None:
        table.add(title, *(f"{millis:.0f} ms" for millis in percentiles))

    title = f"A verdict, at {EVENTS_PER_SECOND:,} events a second"
    add(title, time_verdicts(context))
    for round_trip in ROUND_TRIP_MILLIS:
        title = f"A change, with a round trip of {round_trip} ms"
        add(title, time_changes(context, round_trip))
    yield table
