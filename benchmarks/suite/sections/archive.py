"""Sends Windows events to one node, and compares searches of its archive with DuckDB."""

from collections.abc import Iterator
from functools import partial

import duckdb

from suite.cluster import Node, up
from suite.context import Context, SectionError
from suite.page import Table, at_most
from suite.timing import Timing, alternate, timed

QUERIES = {
    "EventID:4624 | count": "select count(*) from {} where EventID = 4624",
    "* | top Image": "select Image, count(*) n from {} group by Image order by n desc limit 10",
    "CommandLine:*whoami*": "select count(*) from {} where CommandLine ilike '%whoami%'",
}


def ingest(context: Context, node: Node, detect: Timing) -> Table:
    cpu_before = node.cpu_seconds()
    send = timed(lambda: context.watchfire("send logs --quiet"))
    cpu = send.cpu + node.cpu_seconds() - cpu_before
    peak = node.peak_megabytes()

    # An export seals the journal, so the searches read only segments.
    context.watchfire("archive export --out segments")
    context.watchfire("cluster wait")
    events = context.count("*")
    raw = (context.work / "logs/windows.json").stat().st_size
    stored = sum(file.stat().st_size for file in context.work.glob("segments/**/*.parquet"))

    table = Table("ingest", [f"{events:,} events", "Node and sender", "Reference", "Result"])

    def add_time(title: str, ours: float, reference: float) -> None:
        ratio = f"{ours / reference:.2f} times"
        table.add(title, f"{ours:.1f} s", f"`detect`: {reference:.1f} s", ratio)

    add_time("Elapsed time", send.wall, detect.wall)
    add_time("CPU time", cpu, detect.cpu)
    table.add(
        "Size of the archive",
        f"{stored / 1e6:,.0f} MB",
        f"The log: {raw / 1e6:,.0f} MB",
        f"{stored / events:.0f} bytes an event",
    )
    table.add("Peak memory of the node", f"{peak:.0f} MB", "–", "–")
    return table


def search(context: Context, database: duckdb.DuckDBPyConnection) -> Table:
    def fetch(sql: str) -> object:
        return database.sql(sql).fetchall()

    segments = f"read_parquet('{context.work}/segments/**/*.parquet', union_by_name = true)"
    one_file = f"'{context.work}/columns.parquet'"
    database.sql(f"copy (select time, EventID, Image, CommandLine from {segments}) to {one_file}")
    logons = fetch(QUERIES["EventID:4624 | count"].format(one_file))
    if logons != [(context.count("EventID:4624"),)]:
        raise SectionError("DuckDB and Watchfire count different numbers of logons")

    header = ["Query", "Watchfire", "DuckDB on the segments", "DuckDB on one file"]
    table = Table("search", header)
    for query, sql in QUERIES.items():
        times = alternate(
            context.rounds,
            {
                "watchfire": partial(context.watchfire, "search", query),
                "segments": partial(fetch, sql.format(segments)),
                "file": partial(fetch, sql.format(one_file)),
            },
        )
        others = [times["segments"].wall, times["file"].wall]
        ours = at_most(times["watchfire"].wall, min(others), "{:.3f} s")
        table.add(f"`{query}`", ours, *(f"{wall:.3f} s" for wall in others))
    return table


def measure(context: Context) -> Iterator[Table]:
    hours = context.size(60, quick=1) * context.scale
    options = f"--format windows --hosts 400 --users 300 --duration {hours}h"
    context.watchfire(f"generate --out logs --seed 8803 {options}")
    detect = timed(lambda: context.watchfire("detect logs --no-state --quiet"))

    with up(context, "--regions eu") as nodes, duckdb.connect() as database:
        yield ingest(context, nodes["eu-1"], detect)
        yield search(context, database)
