"""Tabulates `watchfire bench --jobs`: the throughput of `detect` and of a cluster."""

from collections.abc import Iterator

from suite.context import Context, extract
from suite.page import Table

# The titles in the output of `bench`, and in the table.
JOBS = {
    "the README's sample, training while reading": "`detect`, mixed logs, training during the run",
    "the README's sample with a trained bundle": "`detect --model`, mixed logs",
    "Zeek JSON": "`detect --model`, Zeek JSON",
    "Windows JSON": "`detect --model`, Windows JSON",
    "EVTX": "`detect --model`, EVTX",
    "mixed logs sent to three new nodes": "`send` to three nodes, mixed logs",
    "one conn.log sent to three new nodes": "`send` to three nodes, Zeek connections",
    "Windows JSON sent to one new node": "`send` to one node, Windows JSON",
}
RESULT = r"; (?P<events>\S+) events.*\n.* (?P<rate>\S+) events/s .* (?P<micros>\S+) µs/event"


def measure(context: Context) -> Iterator[Table]:
    hours = context.size(10, quick=1)
    output = context.watchfire(f"bench --jobs --rounds {context.rounds} --duration {hours}h")

    table = Table("speed", ["Job", "Events", "Events/s", "Events/s per core"])
    for job, title in JOBS.items():
        result = extract(f"(?m)^{job}{RESULT}", output)
        rate = int(result["rate"].replace(",", ""))
        per_core = int(1e6 / float(result["micros"]))
        table.add(title, result["events"], round(rate, -3), round(per_core, -3))
    yield table
