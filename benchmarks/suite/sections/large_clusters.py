"""Compares the cost per node of simulated clusters of several sizes, under the same load."""

import json
from collections.abc import Iterator
from statistics import mean

from suite.context import Context, require_programs
from suite.page import Table
from suite.timing import child_cpu_seconds

REGIONS = 5


def measure(context: Context) -> Iterator[Table]:
    require_programs("time")
    header = ["Nodes", "Messages per second", "KB per second", "KB per second, busiest node"]
    table = Table("large-clusters", [*header, "Share of a core", "Memory"])
    fault_free, _ = context.watchfire("simulate list thirty-nodes").split("[[fault]]", 1)

    for per_region in context.size([1, 3, 6], quick=[1]):
        nodes = REGIONS * per_region
        (context.work / "sized.toml").write_text(fault_free.replace(" = 6", f" = {per_region}"))
        simulate = [str(context.binary), "simulate", "run", "sized.toml", "--out=."]

        cpu_before = child_cpu_seconds()
        # A direct child would inherit the peak of this process.
        context.run(["time", "--format=%M", "--output=peak", *simulate])
        cpu = child_cpu_seconds() - cpu_before
        megabytes = int((context.work / "peak").read_text()) * 1024 / 1e6

        report = json.loads((context.work / "thirty-nodes-1.json").read_text())
        assert len(report["traffic"]) == nodes, report["traffic"]
        seconds = (report["plan"]["duration"] + report["plan"]["heal"]) / 1e6
        messages = [sent["messages"] / seconds for sent in report["traffic"].values()]
        kilobytes = [sent["bytes"] / seconds / 1e3 for sent in report["traffic"].values()]
        table.add(
            nodes,
            round(mean(messages)),
            round(mean(kilobytes)),
            round(max(kilobytes)),
            f"{cpu / seconds / nodes:.1%}",
            f"{megabytes / nodes:.0f} MB",
        )
    yield table
