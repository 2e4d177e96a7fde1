#!/usr/bin/env python3
"""Measures whether packet sizes and gaps would tell C2 channels from benign ones.

Usage: tests/beacon_features.py WATCHFIRE SHARED

SHARED is the directory of the public data. A channel is a host's flows to one external address
and port. Beacons are small and uniform, so each feature suspects the channels with low values.
"""

import json
import subprocess
import sys
import tempfile
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path
from statistics import fmean, pstdev
from typing import Any

Flow = dict[str, Any]

LOGS = [
    "data/iot-23/*.csv",
    "data/zeek/malicious-005/conn.log",
    "data/zeek/mixed-*/conn.log.labeled",
    "real/zeek-*/logs/conn.log.labeled.gz",
    "recordings/pcap/*.pcap.gz",
]
# The publisher labels the first three. The others are model-labelled: infected hosts keep calling them.
C2_SERVERS = {"178.128.185.250", "128.185.250.50", "66.85.157.90", "185.244.25.183", "104.239.157.210", "23.253.126.58"}
# Half of what the rules need, so that a feature can show that it finds a beacon sooner.
MIN_FLOWS = 10
# DNS and NTP, which the rules leave out too.
HOUSEKEEPING_PORTS = {53, 123}


@dataclass
class Channel:
    log: Path
    flows: list[Flow]
    is_c2: bool
    is_reported: bool


def total(flow: Flow, unit: str) -> int:
    return flow.get(f"orig_{unit}", 0) + flow.get(f"resp_{unit}", 0)


def sizes(flows: list[Flow]) -> list[float]:
    """Returns each flow's `pkt_size_mean`, which follows from the totals in a log."""
    return [total(flow, "ip_bytes") / max(total(flow, "pkts"), 1) for flow in flows]


def gaps(flows: list[Flow]) -> list[float]:
    """Returns the `pkt_gap_mean` of each flow with several packets, or one 0 if there is none."""
    means = [flow.get("duration", 0) / (total(flow, "pkts") - 1) for flow in flows if total(flow, "pkts") > 1]
    return means or [0]


def variation(values: list[float]) -> float:
    return pstdev(values) / fmean(values) if any(values) else 0


FEATURES: dict[str, Callable[[list[Flow]], float]] = {
    "Variation of bytes per flow (in use)": lambda flows: variation([total(flow, "bytes") for flow in flows]),
    "Mean packet size": lambda flows: fmean(sizes(flows)),
    "Variation of packet size": lambda flows: variation(sizes(flows)),
    "Mean packet gap": lambda flows: fmean(gaps(flows)),
    "Variation of packet gap": lambda flows: variation(gaps(flows)),
}


def run(*command: str | Path) -> bytes:
    result = subprocess.run(command, check=False, capture_output=True)
    if result.returncode != 0:
        sys.exit(result.stderr.decode())
    return result.stdout


def reported_servers(watchfire: str, log: Path) -> set[str]:
    """Returns the targets of the C2 findings that `detect` reports."""
    servers = set()
    for line in run(watchfire, "detect", log, "--no-state", "--quiet", "--out", "-").splitlines():
        finding = json.loads(line)
        if finding["unmapped"]["watchfire"]["class"] == "command_and_control":
            servers |= {evidence.get("dst_endpoint", {}).get("ip") for evidence in finding["evidences"]}
    return servers


def read_channels(watchfire: str, log: Path) -> Iterator[Channel]:
    with tempfile.TemporaryDirectory() as state:
        records = json.loads(run(watchfire, "parsers", "explain", log, "--output=json", "--limit=1000000", "--state", state))

    by_channel = defaultdict(list)
    for record in records:
        flow = record.get("typed") or {}
        if flow.get("class") != "flow" or flow["dst_internal"] or flow["proto"] == "icmp":
            continue
        if flow["dst_port"] not in HOUSEKEEPING_PORTS and flow["conn_state"] != "OTH":
            by_channel[flow["src_ip"], flow["dst_ip"], flow["dst_port"]].append(flow)

    reported = reported_servers(watchfire, log)
    for (_, server, _), flows in by_channel.items():
        if len(flows) >= MIN_FLOWS:
            yield Channel(log, flows, is_c2=server in C2_SERVERS, is_reported=server in reported)


def print_row(name: str, c2: list[Channel], benign: list[Channel]) -> None:
    def values(channels: Iterable[Channel]) -> list[float]:
        return [FEATURES[name](channel.flows) for channel in channels]

    benign_values = values(benign)
    auc = fmean((low < high) + (low == high) / 2 for low in values(c2) for high in benign_values)

    # The strictest limit that still admits every C2 channel.
    limit = max(values(c2))
    admitted = sum(value <= limit for value in benign_values)
    removed = sum(value > limit for value in values(channel for channel in benign if channel.is_reported))

    # A real limit is set without knowing the next malware.
    lost = 0
    for channel, value in zip(c2, values(c2)):
        lost += value > max(values(other for other in c2 if other.log != channel.log))
    print(f"| {name} | {auc:.2f} | {limit:.3g} | {admitted} | {removed} | {lost} |")


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)

    channels: list[Channel] = []
    for pattern in LOGS:
        logs = sorted(Path(sys.argv[2]).glob(pattern))
        if not logs:
            sys.exit(f"{sys.argv[2]} has no {pattern}")
        for log in logs:
            channels += read_channels(sys.argv[1], log)

    c2 = [channel for channel in channels if channel.is_c2]
    benign = [channel for channel in channels if not channel.is_c2]
    for kind, group in {"C2": c2, "benign": benign}.items():
        print(f"{len(group)} {kind} channels, of which detect reports {sum(channel.is_reported for channel in group)}")

    print("| Feature | AUC | Limit | Benign within it | False reports removed | C2 lost |\n|---|---|---|---|---|---|")
    for name in FEATURES:
        print_row(name, c2, benign)


if __name__ == "__main__":
    main()
