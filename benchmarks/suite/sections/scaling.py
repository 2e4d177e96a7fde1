"""Sends the same logs to 1, 3 and 6 nodes, and compares the CPU time of the busiest node.

The nodes share one machine, so elapsed time says nothing. With a machine each, the busiest node
would set the pace.
"""

import ipaddress
import json
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass

from suite.cluster import Node, up
from suite.context import Context
from suite.page import Table

NODE_COUNTS = [1, 3, 6]
OFFICES = range(6)


@dataclass(frozen=True)
class Load:
    """The CPU seconds of the busiest node, and of all nodes."""

    busiest: float
    total: float


def network(office: int) -> ipaddress.IPv4Network:
    return ipaddress.IPv4Network(f"10.{101 + office}.0.0/16")


def generate(context: Context) -> int:
    """Writes the connection log of each office, and returns the number of events."""
    hours = context.size(8, quick=0.1)
    for office in OFFICES:
        options = f"--seed {office + 1} --hosts 500 --duration {hours}h --format zeek-tsv"
        context.watchfire(f"generate --out generated {options}")
        log = (context.work / "generated/conn.log").read_text()
        prefix = str(network(office)).removesuffix("0.0/16")
        (context.work / f"office{office}.log").write_text(log.replace("\t10.20.", f"\t{prefix}"))
    context.watchfire("train office0.log --out office.model")
    return context.count("*", *(f"office{office}.log" for office in OFFICES))


def place(context: Context, site: str, node: str) -> None:
    sites = json.loads(context.watchfire("site list --output json"))["sites"]
    if sites[site]["owner"] != node:
        context.watchfire(f"site move {site} --to {node}")


def set_up(context: Context, nodes: list[str], is_divided: bool) -> None:
    """Gives each office a site or a division, and deals those out to the nodes."""
    context.watchfire("bundle register office.model")
    for stage in ("shadow 1", "canary 1 --region eu", "activate 1"):
        context.watchfire(f"bundle {stage}")
    for office in OFFICES:
        site = "eu" if office == 0 else f"office{office}"
        if office > 0:
            placement = f"--parent eu --network {network(office)}" if is_divided else "--home eu"
            context.watchfire(f"site add {site} {placement}")
            context.watchfire("cluster wait")
        place(context, site, nodes[office % len(nodes)])
    context.watchfire("cluster wait")


def run(context: Context, nodes: dict[str, Node], is_divided: bool) -> Load:
    names = sorted(nodes)
    set_up(context, names, is_divided)

    def send(office: int) -> None:
        site = "eu" if is_divided or office == 0 else f"office{office}"
        receiver = names[office % len(names)]
        context.watchfire(f"send office{office}.log --site {site} --to {receiver} --again --quiet")

    before = [node.cpu_seconds() for node in nodes.values()]
    with ThreadPoolExecutor(len(OFFICES)) as senders:
        list(senders.map(send, OFFICES))
    context.watchfire("cluster wait")
    used = [node.cpu_seconds() - start for node, start in zip(nodes.values(), before, strict=True)]
    return Load(max(used), sum(used))


def measure(context: Context) -> Iterator[Table]:
    events = generate(context)
    header = ["Layout", "Nodes", "Busiest node", "All nodes", "Events/s", "Speedup"]
    table = Table("scaling", header)

    alone = 0.0
    for title, is_divided in [("Six sites", False), ("One site in six parts", True)]:
        for count in NODE_COUNTS:
            with up(context, f"--regions eu --nodes {count} --no-api") as nodes:
                load = run(context, nodes, is_divided)
            alone = alone or load.busiest
            speedup = alone / load.busiest
            table.add(
                title,
                count,
                f"{load.busiest:.1f} s",
                f"{load.total:.1f} s",
                int(round(events / load.busiest, -3)),
                f"{speedup:.1f}",
            )
    yield table
