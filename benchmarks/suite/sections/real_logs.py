"""Compares the incidents in real logs with expected/real-logs.toml, which explains the scoring."""

import re
import tomllib
from collections import Counter
from collections.abc import Iterator

from suite.context import EXPECTED, LOW, MEDIUM, Context, Detection, Json
from suite.page import Table, all_of, errors

SEVERITIES = {"low": LOW, "medium": MEDIUM}


def evidence(finding: Json) -> str:
    examples = [item.get("data", {}) for item in finding.get("evidences", [])]
    texts = [str(example.get(key, "")) for example in examples for key in ("summary", "raw")]
    return "\n".join([*texts, *finding["unmapped"]["watchfire"]["rules"]["kept"]])


def matches(pattern: Json, finding: Json) -> bool:
    entity = finding["message"].split(": ", 1)[-1]
    first_seen = finding["finding_info"]["first_seen_time"] / 1000
    last_seen = finding["finding_info"]["last_seen_time"] / 1000
    return bool(
        finding["severity_id"] >= SEVERITIES[pattern.get("severity", "medium")]
        and re.fullmatch(pattern.get("entity", ".*"), entity, re.IGNORECASE)
        and re.fullmatch(pattern.get("class", ".*"), finding["unmapped"]["watchfire"]["class"])
        and re.search(pattern.get("text", ""), evidence(finding), re.IGNORECASE)
        and ("from" not in pattern or last_seen >= pattern["from"].timestamp())
        and ("to" not in pattern or first_seen <= pattern["to"].timestamp())
    )


def judge_incident(expected: Json, findings: list[Json]) -> str:
    def is_listed(finding: Json, *lists: str) -> bool:
        patterns = [pattern for name in lists for pattern in expected.get(name, [])]
        return any(matches(pattern, finding) for pattern in patterns)

    if any(is_listed(finding, "steps", "related") for finding in findings):
        return "true"

    serious = [finding for finding in findings if finding["severity_id"] >= MEDIUM]
    if serious and all(is_listed(finding, "noise") for finding in serious):
        return "noise"
    if serious and all(is_listed(finding, "noise", "undecided") for finding in serious):
        return "undecided"
    return "false"


def score(expected: Json, detection: Detection) -> Counter[str]:
    steps = expected.get("steps", [])
    counts = Counter(events=detection.summary["intake"]["events"], steps=len(steps))
    by_id = {finding["finding_info"]["uid"]: finding for finding in detection.findings}

    reported = []
    for incident in detection.serious_incidents():
        findings = [by_id[uid] for uid in incident["findings"]]
        counts[judge_incident(expected, findings)] += 1
        reported += findings

    counts["found"] = sum(any(matches(step, finding) for finding in reported) for step in steps)
    return counts


def measure(context: Context) -> Iterator[Table]:
    sets = tomllib.loads((EXPECTED / "real-logs.toml").read_text())
    scores = {}
    for name in context.size(list(sets), quick=["linux-dfrws"]):
        detection = context.detect(
            context.data(f"real/{name}/logs"), *sets[name].get("options", [])
        )
        scores[name] = score(sets[name], detection)
    scores["Total"] = sum(scores.values(), Counter())

    header = ["Set", "Events", "Steps reported", "True incidents", "False", "Noise", "Undecided"]
    table = Table("real-logs", header)
    for name, counts in scores.items():
        unwanted = [errors(counts[verdict]) for verdict in ("false", "noise", "undecided")]
        steps = all_of(counts["found"], counts["steps"])
        table.add(name, counts["events"], steps, counts["true"], *unwanted)
    yield table
