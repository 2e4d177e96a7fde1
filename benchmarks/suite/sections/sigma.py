"""Compares `detect` with the Sigma engine rsigma, on SigmaHQ's rules."""

from collections.abc import Iterator
from dataclasses import dataclass

from suite.context import Context, require_programs
from suite.page import Table, at_most
from suite.timing import alternate


@dataclass(frozen=True)
class Job:
    title: str
    generator_options: str
    hours: int
    log: str
    rules: str
    # The fastest ones for these rules.
    rsigma_options: str
    goal: float | None


JOBS = [
    Job(
        title="Windows JSON",
        generator_options="--format windows --hosts 100 --users 80",
        hours=24,
        log="windows.json",
        rules="windows",
        rsigma_options="-p sysmon --logsource-routing --event-logsource product=windows",
        goal=None,
    ),
    Job(
        title="Zeek JSON",
        generator_options="--format zeek-json",
        hours=20,
        log="conn.json",
        rules="network/zeek",
        rsigma_options="",
        goal=0.7,
    ),
]


def compare(context: Context, job: Job, table: Table) -> None:
    rules = context.data(f"data/sigma/rules/{job.rules}")
    hours = context.size(job.hours, quick=1) * context.scale
    log = f"logs/{job.log}"
    context.watchfire(f"generate --out logs --hours {hours} {job.generator_options}")
    context.watchfire(f"train {log} --output {job.log}.model")

    detect = f"detect {log} --no-state --quiet --model {job.log}.model --no-shipped-rules --rules"
    rsigma = f"rsigma engine eval --cross-rule-ac {job.rsigma_options} -e @{log} -r"
    times = alternate(
        context.rounds if context.scale == 1 else 1,
        {
            "watchfire": lambda: context.watchfire(detect, rules),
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
        at_most(ours / theirs, job.goal or 1),
        str(job.goal or "–"),
    )


def measure(context: Context) -> Iterator[Table]:
    require_programs("rsigma")
    peer = context.run(["rsigma", "--version"]).splitlines()[0]
    table = Table("sigma", ["Log", "Events", "Rules", "Watchfire", peer, "Ratio", "Goal"])
    for job in JOBS:
        compare(context, job, table)
    yield table
