"""Measures the peak memory of `detect` as the logs and the number of addresses grow."""

import json
from collections.abc import Iterator
from ipaddress import IPv4Address
from pathlib import Path

from suite.context import Context, require_programs
from suite.page import Table


def write_flows(path: Path, sources: int) -> None:
    """Writes a Zeek log with one connection from each source address."""
    first_source = IPv4Address("10.0.0.1")
    with path.open("w") as log:
        for number in range(sources):
            log.write(
                f'{{"ts":{1_767_600_000 + number / 1000},"uid":"C{number}","proto":"tcp",'
                f'"id.orig_h":"{first_source + number}","id.orig_p":50000,'
                f'"id.resp_h":"192.168.0.{1 + number % 200}","id.resp_p":443,'
                '"duration":1.0,"orig_bytes":900,"resp_bytes":9000,"conn_state":"SF"}\n'
            )


def measure(context: Context) -> Iterator[Table]:
    require_programs("time")
    table = Table("memory", ["Job", "Events", "Peak resident memory"])

    def add(title: str, arguments: str) -> None:
        # A direct child would inherit the peak of this process.
        detect = [str(context.binary), "detect", "--no-state", "--output=json", *arguments.split()]
        summary = json.loads(context.run(["time", "--format=%M", "--output=peak", *detect]))
        megabytes = int((context.work / "peak").read_text()) * 1024 / 1e6
        table.add(title, summary["intake"]["events"], f"{megabytes:.0f} MB")

    hours = context.size(32, quick=1)
    context.watchfire(f"generate --out short --rate 1 --campaign scan --duration {hours}h")
    context.watchfire(f"generate --out long --rate 1 --campaign scan --duration {5 * hours}h")
    context.watchfire("train short --out mixed.model")
    write_flows(context.work / "conn.json", context.size(1_000_000, quick=10_000))

    add("`detect`, mixed logs, training during the run", "short")
    add("`detect --model`, the same logs", "short --model mixed.model")
    add("`detect --model`, five times as many hours", "long --model mixed.model")
    add("`detect`, each connection from another address", "conn.json")
    yield table
