"""Compares the incidents in real logs with expected/real-logs.toml, which explains the scoring."""

import re
import tomllib
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass

from suite.context import EXPECTED, LOW, MEDIUM, Argument, Context, Detection, Json
from suite.page import Table, all_of, errors

SEVERITIES = {"low": LOW, "medium": MEDIUM}
STORY_EVENTS = 300


@dataclass(frozen=True)
class Report:
    """A finding, or an event of a story, as the expected entries see it."""

    entity: str
    attack_class: str
    text: str
    first_seen: float
    last_seen: float
    severity: int


def of_finding(finding: Json) -> Report:
    own = finding["unmapped"]["watchfire"]
    examples = [item.get("data", {}) for item in finding.get("evidences", [])]
    texts = [str(example.get(key, "")) for example in examples for key in ("summary", "raw")]
    return Report(
        entity=finding["message"].split(": ", 1)[-1],
        attack_class=own["class"],
        text="\n".join([*texts, *own["rules"]["kept"]]),
        first_seen=finding["finding_info"]["first_seen_time"] / 1000,
        last_seen=finding["finding_info"]["last_seen_time"] / 1000,
        severity=finding["severity_id"],
    )


def of_story(incident: Json) -> Iterator[Report]:
    for event in incident.get("story", [])[:STORY_EVENTS]:
        if event.get("raw"):
            entity = event.get("entity", incident["entity"])
            time = event["time"]["micros"] / 1e6
            text = f"{event['what']}\n{event['raw']}"
            yield Report(entity, incident["class"], text, time, time, MEDIUM)


def matches(pattern: Json, report: Report) -> bool:
    return bool(
        report.severity >= SEVERITIES[pattern.get("severity", "medium")]
        and re.fullmatch(pattern.get("entity", ".*"), report.entity, re.IGNORECASE)
        and re.fullmatch(pattern.get("class", ".*"), report.attack_class)
        and re.search(pattern.get("text", ""), report.text, re.IGNORECASE)
        and ("from" not in pattern or report.last_seen >= pattern["from"].timestamp())
        and ("to" not in pattern or report.first_seen <= pattern["to"].timestamp())
    )


def judge_incident(expected: Json, findings: list[Report]) -> str:
    def is_listed(finding: Report, *lists: str) -> bool:
        patterns = [pattern for name in lists for pattern in expected.get(name, [])]
        return any(matches(pattern, finding) for pattern in patterns)

    if any(is_listed(finding, "steps", "related") for finding in findings):
        return "true"

    serious = [finding for finding in findings if finding.severity >= MEDIUM]
    if serious and all(is_listed(finding, "noise") for finding in serious):
        return "noise"
    if serious and all(is_listed(finding, "noise", "undecided") for finding in serious):
        return "undecided"
    return "false"


def findings_of(incident: Json, detection: Detection) -> list[Report]:
    ids = set(incident["findings"])
    return [of_finding(own) for own in detection.findings if own["finding_info"]["uid"] in ids]


def score(expected: Json, detection: Detection) -> Counter[str]:
    steps = expected.get("steps", [])
    counts = Counter(events=detection.summary["intake"]["events"], steps=len(steps))

    reported = []
    for incident in detection.serious_incidents():
        findings = findings_of(incident, detection)
        verdict = judge_incident(expected, findings)
        counts[verdict] += 1
        reported += findings
        if verdict == "true":
            reported += of_story(incident)

    counts["found"] = sum(any(matches(step, finding) for finding in reported) for step in steps)
    return counts


def detect_sets(
    context: Context, *options: Argument, prefix: str = ""
) -> Iterator[tuple[str, Json, Detection]]:
    """Yields the name, expectations and results of each set whose name starts with `prefix`."""
    sets = tomllib.loads((EXPECTED / "real-logs.toml").read_text())
    names = [name for name in sets if name.startswith(prefix)]
    for name in context.size(names, quick=["windows-jpcert"]):
        logs = context.data(f"real/{name}/logs")
        arguments = [logs, *sets[name].get("options", []), *options]
        # Without rules, `detect` fails on a log that no model can read.
        exit_codes = (0, 1) if "--no-built-in-rules" in options else (0,)
        yield name, sets[name], context.detect(*arguments, exit_codes=exit_codes)


def score_table(name: str, scores: dict[str, Counter[str]]) -> Table:
    total = sum(scores.values(), Counter[str]())
    header = ["Set", "Events", "Steps reported", "True incidents", "False", "Noise", "Undecided"]
    table = Table(name, header)
    for title, counts in [*scores.items(), ("Total", total)]:
        unwanted = [errors(counts[verdict]) for verdict in ("false", "noise", "undecided")]
        steps = all_of(counts["found"], counts["steps"])
        table.add(title, counts["events"], steps, counts["true"], *unwanted)
    return table


def measure(context: Context) -> Iterator[Table]:
    scores = {name: score(expected, found) for name, expected, found in detect_sets(context)}
    yield score_table("real-logs", scores)
