"""Kills a site's owner, and times the acknowledgement of the site's next events."""

import os
import signal
from collections.abc import Iterator
from statistics import median

from suite.cluster import up
from suite.context import Context, extract
from suite.page import Table
from suite.timing import timed

ROUND_TRIP_MILLIS = [0, 80]


def time_takeover(context: Context, round_trip: int) -> float:
    send = "send --site eu --again --quiet"
    with up(context, f"--wan {round_trip}ms") as nodes:
        output = context.watchfire(send, "before/conn.log")
        owner = nodes[extract(r" on (\w+-\d+)", output)[1]]
        context.watchfire("cluster wait")

        os.kill(owner.pid, signal.SIGKILL)
        return timed(lambda: context.watchfire(send, "after/conn.log")).wall


def measure(context: Context) -> Iterator[Table]:
    start = 1_767_600_000
    context.watchfire(f"generate --out before --hosts 1000 --duration 0.1h --start {start}")
    context.watchfire(f"generate --out after --duration 0.01h --start {start + 360}")

    table = Table("failover", ["Round trip between regions", "Kills", "Median", "Maximum"])
    for round_trip in ROUND_TRIP_MILLIS:
        times = [time_takeover(context, round_trip) for _ in range(context.rounds)]
        cells = [f"{seconds:.1f} s" for seconds in (median(times), max(times))]
        table.add(f"{round_trip} ms", len(times), *cells)
    yield table
