"""Lists the incidents in public network captures beside what their publishers describe."""

from collections.abc import Iterator

from suite.context import Context, Json
from suite.page import Table, share

CAPTURES = {
    "zeek/portscan-002": "Scan by 172.16.1.11",
    "zeek/ssh-007": "Brute force against 192.168.1.194",
    "zeek/malicious-005": "Infected 192.168.1.116, also over IPv6",
    "zeek/mixed-008": "Scans from the internet",
    "zeek/mixed-010": "Scans from the internet",
    "zeek/rita": "A C2 tool in one HTTP log",
    "zeek-json": "A defense competition, in which 10.150.0.20 sprays passwords",
    "suricata": "Attacks on 192.168.1.129",
    "iot-23/CTU-Malware-Capture-8-1-labeled.csv": "Infected 192.168.100.113",
    "iot-23/CTU-Malware-Capture-20-1-labeled.csv": "Infected 192.168.100.103",
    "iot-23/CTU-Malware-Capture-42-1-labeled.csv": "Infected 192.168.1.197",
    "iot-23/CTU-Honeypot-Capture-4-1-labeled.csv": "No attack",
    "iot-23/CTU-Honeypot-Capture-5-1-labeled.csv": "No attack",
    "iot-23/CTU-Honeypot-Capture-7-1-labeled.csv": "No attack",
}


def describe(incident: Json) -> str:
    return f"{incident['severity']}: {incident['class'].replace('_', ' ')}, {incident['entity']}"


def flagged(labels: list[Json]) -> str:
    return share(sum(label["found"] for label in labels), sum(label["rows"] for label in labels))


def measure(context: Context) -> Iterator[Table]:
    header = ["Capture", "Content", "Incidents", "Attack events flagged", "Other events flagged"]
    table = Table("captures", header)
    for path in context.size(list(CAPTURES), quick=["zeek/mixed-008"]):
        summary = context.detect(context.data(f"data/{path}")).summary
        labels = summary["labelled"] or {}
        attacks = [labels[name] for name in labels if name.startswith("Malicious")]
        others = [labels[name] for name in labels if not name.startswith("Malicious")]

        title = path.replace("CTU-", "").replace("-Capture", "").removesuffix("-labeled.csv")
        incidents = "; ".join(map(describe, summary["incidents"])) or "None"
        table.add(title, CAPTURES[path], incidents, flagged(attacks), flagged(others))
    yield table
