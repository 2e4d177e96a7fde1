"""Runs the built-in rules on short recordings of one attack each."""

import csv
import hashlib
import os
import re
import sys
from collections import Counter
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from functools import partial
from pathlib import Path

from suite.context import EXPECTED, MEDIUM, Context, Json
from suite.page import Table, share

HELD_OUT = "Windows attacks, not used for tuning"
WINDOWS = "Windows attacks, used for tuning"
OTHER = "Cloud, identity and web attacks, used for tuning"
BENIGN = "Benign Kubernetes logs, used for tuning"

# ATT&CK has renumbered these techniques since the recordings were labelled.
OLD_IDS = {
    **dict.fromkeys(["T1685.005", "T1685.006"], "T1070"),
    **dict.fromkeys(["T1685", "T1686", "T1688", "T1689", "T1690"], "T1562"),
}


@dataclass(frozen=True)
class Recording:
    group: str
    path: Path
    techniques: list[str]


def list_recordings(context: Context) -> Iterator[Recording]:
    tuned_on = (EXPECTED / "windows-tuning.txt").read_text().split()
    for path in sorted(context.data("data/evtx-mitre").glob("T*/*.evtx")):
        checksum = hashlib.sha256(path.read_bytes()).hexdigest()[:12]
        yield Recording(WINDOWS if checksum in tuned_on else HELD_OUT, path, [path.parent.name])

    for row in csv.DictReader((EXPECTED / "recordings.csv").read_text().splitlines()):
        group = BENIGN if row["label"] == "benign" else OTHER
        yield Recording(group, context.data(f"recordings/{row['file']}"), row["techniques"].split())


def parent_technique(technique: str) -> str:
    parent = technique.partition(".")[0]
    return OLD_IDS.get(technique, OLD_IDS.get(parent, parent))


def is_log_clearing(finding: Json) -> bool:
    rules = finding["unmapped"]["watchfire"]["rules"]["kept"]
    return bool(rules) and all(re.search("(?i)log.* clear|clear.* log", rule) for rule in rules)


def score(context: Context, recording: Recording) -> Counter[str]:
    wanted = set(map(parent_technique, recording.techniques))
    # A log that `detect` cannot analyze counts as a miss.
    findings = context.detect(recording.path, exit_codes=(0, 1)).findings
    # Many recordings begin with their author clearing the log, which is not the attack.
    if not wanted & {"T1070", "T1562"} and "clear" not in recording.path.name.lower():
        findings = [finding for finding in findings if not is_log_clearing(finding)]

    named = {
        parent_technique(attack.get("sub_technique", attack["technique"])["uid"])
        for finding in findings
        for attack in finding["finding_info"].get("attacks", [])
    }
    return Counter(
        found=bool(findings),
        serious=any(finding["severity_id"] >= MEDIUM for finding in findings),
        labelled=bool(wanted),
        named=bool(wanted & named),
    )


def measure(context: Context) -> Iterator[Table]:
    recordings = list(list_recordings(context))
    header = ["Recordings", "With a finding", "Medium or above", "With the labelled technique"]
    table = Table("recordings", header)

    for group in (HELD_OUT, WINDOWS, OTHER, BENIGN):
        members = [recording for recording in recordings if recording.group == group]
        members = context.size(members, quick=members[:2])
        if not members:
            print(f"--data lacks {group}: see benchmarks/README.md", file=sys.stderr)
            table.add(group, "**Not measured**", "–", "–")
            continue

        with ThreadPoolExecutor(os.cpu_count()) as pool:
            total = sum(pool.map(partial(score, context), members), Counter[str]())
        table.add(
            group,
            share(total["found"], len(members)),
            share(total["serious"], len(members)),
            share(total["named"], total["labelled"]),
        )
    yield table
