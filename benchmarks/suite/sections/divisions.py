"""Compares what a site finds in the same logs when it is whole, and in two and four parts."""

import ipaddress
import json
import tomllib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from suite.cluster import up
from suite.context import EXPECTED, MEDIUM, Context
from suite.page import Table, all_of, bold

# The sets in which several internal hosts have events that a division can take.
REAL_SETS = """dns-devices pcap-redline web-intranet zeek-benign-late zeek-emulation zeek-server
    zeek-trickbot""".split()
CAMPAIGNS = "scan beacon brute-force lateral-movement exfiltration dns-tunnel intrusion".split()
FORMATS = ["zeek-tsv", "auth", "windows"]
SEEDS = [21, 22, 23]
PARTS = [2, 4]
NETWORKS_PER_DIVISION = 32
PRIVATE_NETWORKS = [
    ipaddress.ip_network(network) for network in ("10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16")
]

# Each pair of an entity and a rule that reported it.
Matches = frozenset[tuple[str, str]]


@dataclass(frozen=True)
class Outcome:
    matches: Matches
    # The severity and the matches of each incident of Medium severity or above.
    incidents: frozenset[tuple[str, Matches]]


def private_hosts(context: Context, logs: Path, options: list[str]) -> list[str]:
    """Returns the private source addresses, the busiest first."""
    query = "* | stats count by src_ip | sort -count"
    rows = context.watchfire("search --output csv", query, logs, *options)
    hosts = []
    for row in rows.splitlines():
        try:
            address = ipaddress.ip_address(row.partition(",")[0])
        except ValueError:
            continue
        if any(address in network for network in PRIVATE_NETWORKS):
            hosts.append(f"{address}/{address.max_prefixlen}")
    return hosts


def analyze(
    context: Context, logs: Path, options: list[str], hosts: list[str], parts: int
) -> Outcome:
    """Deals the hosts out to the parts in turn, which separates as many neighbors as possible."""
    with up(context, "--regions eu --nodes 3 --no-api"):
        for part in range(1, parts):
            networks = hosts[part - 1 :: parts][:NETWORKS_PER_DIVISION]
            if networks:
                selected = [f"--network={network}" for network in networks]
                context.watchfire(f"site add part{part} --parent eu", *selected)
        context.watchfire("cluster wait")
        context.watchfire("send", logs, *options)
        context.watchfire("cluster wait")

        listing = "--output json --limit 100000"
        findings = json.loads(context.watchfire(f"findings list {listing}"))["threats"]
        incidents = json.loads(context.watchfire(f"incidents list {listing}"))

    by_finding = {
        finding["id"]: [(finding["entity"]["name"], rule) for rule in finding["rules"]["kept"]]
        for finding in findings
    }

    def matches_of(ids: Iterable[str]) -> Matches:
        return frozenset(match for own in ids for match in by_finding[own])

    serious = [incident for incident in incidents if incident["severity_id"] >= MEDIUM]
    described = [(incident["severity"], matches_of(incident["findings"])) for incident in serious]
    # The parts learn their models separately, so incidents without a rule may differ.
    return Outcome(matches_of(by_finding), frozenset(own for own in described if own[1]))


def agreement(whole: frozenset[object], divided: frozenset[object]) -> str:
    """Formats the share of the whole site's results that the parts have, and any others."""
    added = divided - whole
    same = all_of(len(whole & divided), len(whole))
    return f"{same}, {bold(f'{len(added)} more', when=True)}" if added else same


def compare(context: Context, title: str, logs: Path, options: list[str], table: Table) -> None:
    hosts = private_hosts(context, logs, options)
    whole = analyze(context, logs, options, hosts, 1)
    divided = [analyze(context, logs, options, hosts, parts) for parts in PARTS]
    table.add(
        title,
        len(hosts),
        *(agreement(whole.matches, outcome.matches) for outcome in divided),
        *(agreement(whole.incidents, outcome.incidents) for outcome in divided),
    )


def measure(context: Context) -> Iterator[Table]:
    columns = [f"{what}, {parts} parts" for what in ("Rules", "Incidents") for parts in PARTS]
    table = Table("divisions", ["Logs", "Hosts", *columns])

    expected = tomllib.loads((EXPECTED / "real-logs.toml").read_text())
    for name in context.size(REAL_SETS, quick=[]):
        logs = context.data(f"real/{name}/logs")
        compare(context, name, logs, expected[name].get("options", []), table)

    for seed in context.size(SEEDS, quick=SEEDS[:1]):
        name = f"generated-{seed}"
        context.watchfire(
            f"generate --out {name} --seed {seed} --duration 6h --hosts 40 --users 25 --rate 0.5",
            *(f"--campaign={campaign}" for campaign in CAMPAIGNS),
            *(f"--format={log_format}" for log_format in FORMATS),
        )
        title = f"Seven generated campaigns, seed {seed}"
        compare(context, title, context.work / name, ["--year", "2026"], table)
    yield table
