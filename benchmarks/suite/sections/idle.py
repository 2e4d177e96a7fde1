"""Measures the CPU time and memory of nodes that receive no logs."""

import time
from collections.abc import Iterator

from suite.cluster import up
from suite.context import Context
from suite.page import Table

LAYOUTS = ["--regions eu", "--nodes 1", "--nodes 4"]


def measure(context: Context) -> Iterator[Table]:
    seconds = context.size(10, quick=1)
    table = Table("idle", ["Nodes", "Share of a core per node", "Peak memory of a node"])
    for layout in LAYOUTS:
        with up(context, layout) as nodes:
            before = sum(node.cpu_seconds() for node in nodes.values())
            time.sleep(seconds)
            cpu = sum(node.cpu_seconds() for node in nodes.values()) - before
            peak = max(node.peak_megabytes() for node in nodes.values())
        table.add(len(nodes), f"{cpu / seconds / len(nodes):.1%}", f"{peak:.0f} MB")
    yield table
