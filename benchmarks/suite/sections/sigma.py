"""Compares `detect` with the Sigma engine rsigma, on SigmaHQ's rules."""

import gzip
from collections.abc import Iterator
from dataclasses import dataclass

from suite.context import Context, require_programs
from suite.page import Table, at_most
from suite.timing import alternate


@dataclass(frozen=True)
class Job:
    title: str
    log: str
    rules: str
    # Empty for a real log, whose title is the name of its set.
    generator_options: str = ""
    hours: int = 0


JOBS = [
    Job("Windows JSON", "windows.json", "windows", "windows --hosts 100 --users 80", 24),
    Job("Zeek JSON", "conn.json", "network/zeek", "zeek-json", 20),
    Job("windows-otrf-lsass", "events.jsonl", "windows"),
    Job("windows-lmd-controller", "sysmon.jsonl", "windows"),
]
# The fastest ones for these rules.
RSIGMA_OPTIONS = {
    "windows": "-p sysmon --logsource-routing --event-logsource product=windows",
    "network/zeek": "",
}


def prepare(context: Context, job: Job) -> str:
    """Writes the job's log as a plain file, which both programs read, and returns its path."""
    if job.generator_options:
        hours = context.size(job.hours, quick=1) * context.scale
        options = f"--duration {hours}h --format {job.generator_options}"
        context.watchfire(f"generate --out logs {options}")
        return f"logs/{job.log}"

    packed = context.data(f"real/{job.title}/logs/{job.log}.gz")
    (context.work / job.log).write_bytes(gzip.decompress(packed.read_bytes()))
    return job.log


def compare(context: Context, job: Job, table: Table) -> None:
    rules = context.data(f"data/sigma/rules/{job.rules}")
    log = prepare(context, job)
    context.watchfire(f"train {log} --out {job.log}.model")

    detect = f"detect {log} --no-state --quiet --model {job.log}.model --no-built-in-rules --rules"
    rsigma = f"rsigma engine eval --cross-rule-ac {RSIGMA_OPTIONS[job.rules]} -e @{log} -r"
    times = alternate(
        context.rounds if context.scale == 1 else 1,
        {
            "watchfire": lambda: context.watchfire(detect, rules, "--allow-incomplete"),
            "rsigma": lambda: context.run([*rsigma.split(), rules]),
        },
    )

    ours = times["watchfire"].cpu
    theirs = times["rsigma"].cpu
    table.add(
        job.title,
        context.count("*", log),
        len(list(rules.rglob("*.yml"))),
        f"{ours:.2f} s",
        f"{theirs:.2f} s",
        at_most(ours / theirs, 1),
    )


def measure(context: Context) -> Iterator[Table]:
    require_programs("rsigma")
    peer = context.run(["rsigma", "--version"]).splitlines()[0]
    table = Table("sigma", ["Log", "Events", "Rules", "Watchfire", peer, "Ratio"])
    for job in JOBS:
        # A real log has only one size.
        if job.generator_options or context.scale == 1:
            compare(context, job, table)
    yield table
