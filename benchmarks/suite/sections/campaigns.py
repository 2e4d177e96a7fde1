"""Compares rules and models on generated attacks, and counts the incidents of an ordinary week."""

import json
import random
from collections.abc import Iterator

from suite.context import Context, Json
from suite.page import Table, all_of

SEEDS = [411, 412]
METHODS = ["rules", "models", "both"]
CAMPAIGNS = {
    "Usual": [
        "scan",
        "brute-force:duration=1h",
        "beacon:duration=8h",
        "dns-tunnel:duration=3h",
        "exfiltration",
        "lateral-movement",
        "insider",
    ],
    "Quiet": [
        "scan:slow,duration=8h",
        "brute-force:distributed,intensity=0.1,duration=4h",
        "beacon:period=600s,jitter=0.5,duration=12h",
        "dns-tunnel:cname,intensity=0.05,duration=6h",
        "exfiltration:slow,intensity=0.3",
        "lateral-movement:intensity=0.2",
        "insider:intensity=0.2",
    ],
}


def schedule(campaign: str, rng: random.Random) -> str:
    """Starts a campaign after the day on which baselines are learned. Insiders work at night."""
    hour = rng.uniform(38, 43) if campaign.startswith("insider") else rng.uniform(30, 60)
    separator = "," if ":" in campaign else ":"
    return f"--campaign={campaign}{separator}start={hour * 3600:.0f}s"


def evaluate(context: Context, campaigns: list[str], seed: int) -> Json:
    rng = random.Random(seed)
    network = context.size("--hosts 60 --rate 1", quick="--hosts 20 --users 6 --rate 0.01")
    options = [schedule(campaign, rng) for campaign in campaigns]
    context.watchfire(f"generate --out logs --seed {seed} --duration 72h {network}", *options)

    command = "evaluate logs logs --labels logs.labels.csv --year 2026 --output json"
    report: Json = json.loads(context.watchfire(command))
    return report


def summarize(reports: list[Json], method: str) -> list[str]:
    missed = []
    false_incidents = 0
    for report in reports:
        [outcome] = [outcome for outcome in report["methods"] if outcome["method"] == method]
        false_incidents += len(outcome["false_incidents"])
        for name, seconds in zip(report["campaigns"], outcome["seconds_to_detect"], strict=True):
            if seconds is None:
                missed.append(name.rpartition("-")[0])

    total = sum(len(report["campaigns"]) for report in reports)
    host_days = sum(report["hosts"] * report["days"] for report in reports)
    return [
        all_of(total - len(missed), total),
        ", ".join(sorted(set(missed))) or "–",
        f"{100 * false_incidents / host_days:.2f}",
    ]


def ordinary_week(context: Context) -> Table:
    hours = context.size(168, quick=2)
    context.watchfire(
        f"generate --out week --seed 403 --hosts 100 --users 80 --duration {hours}h --rate 0.2",
        *(f"--format={name}" for name in ("zeek-tsv", "auth", "windows", "auditd")),
    )
    detection = context.detect("week", "--year=2026")
    serious = len(detection.serious_incidents())
    low = len(detection.summary["incidents"]) - serious

    header = ["Events", "Low incidents", "Medium or above", "Medium or above per day"]
    table = Table("ordinary-week", header)
    table.add(detection.summary["intake"]["events"], low, serious, f"{serious * 24 / hours:.2f}")
    return table


def measure(context: Context) -> Iterator[Table]:
    header = ["Campaigns", "Method", "Found", "Missed", "False incidents per 100 host-days"]
    table = Table("campaigns", header)
    for kind in context.size(list(CAMPAIGNS), quick=["Quiet"]):
        seeds = context.size(SEEDS, quick=[1])
        reports = [evaluate(context, CAMPAIGNS[kind], seed) for seed in seeds]
        for method in METHODS:
            table.add(kind, method.capitalize(), *summarize(reports, method))
    yield table
    yield ordinary_week(context)
