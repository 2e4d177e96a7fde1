"""Measures what the rules and each model find in the real logs, and what they cost."""

import csv
import gzip
from collections import Counter
from collections.abc import Iterator
from statistics import median

from suite.context import Argument, Context
from suite.page import Table, errors, share
from suite.sections.real_logs import detect_sets, findings_of, judge_incident, score
from suite.timing import child_cpu_seconds

MODELS = {
    "Destinations": ["destinations"],
    "Process trees": ["process_trees"],
    "Windows of hosts and accounts": ["window_forest", "pca", "mixture"],
    "Single events": ["forest", "sequence", "bayes", "neighbours", "users", "labelled"],
}
NO_RULES = "--no-built-in-rules"
WINDOWS = "windows-"


def only(*kept: str) -> list[str]:
    """Returns the options that turn off all other models."""
    others = [name for model, names in MODELS.items() if model not in kept for name in names]
    return ["--without-model", ",".join(others)]


def total(context: Context, *options: Argument, prefix: str = "") -> Counter[str]:
    results = detect_sets(context, *options, prefix=prefix)
    return sum((score(expected, detection) for _, expected, detection in results), Counter())


def compare_methods(context: Context) -> Table:
    methods = {
        "Nothing": [NO_RULES, *only()],
        "Rules": only(),
        **{model: [NO_RULES, *only(model)] for model in MODELS},
        "All models": [NO_RULES],
        "Rules and all models": [],
    }
    counts: dict[str, Counter[str]] = {}
    seconds: dict[str, list[float]] = {method: [] for method in methods}
    for _ in range(context.rounds):
        for method, options in methods.items():
            before = child_cpu_seconds()
            counts[method] = total(context, *options)
            seconds[method].append(child_cpu_seconds() - before)

    table = Table("methods", ["Method", "Steps reported", "False incidents", "CPU seconds"])
    for method, own in counts.items():
        steps = share(own["found"], own["steps"])
        table.add(method, steps, errors(own["false"]), f"{median(seconds[method]):.1f}")
    return table


def label_false_incidents(context: Context, *options: Argument, state: str) -> None:
    results = detect_sets(context, *options, "--state", state, prefix=WINDOWS)
    false_findings = [
        finding
        for _, expected, detection in results
        for incident in detection.serious_incidents()
        if judge_incident(expected, findings_of(incident, detection)) == "false"
        for finding in incident["findings"]
    ]
    for finding in false_findings:
        context.watchfire("label", finding, "fp", "--state", state)


def leave_sources_out(context: Context) -> Table:
    starts = context.data("data/processes/processes.csv.gz")
    with gzip.open(starts, "rt", newline="") as file:
        sources = sorted({row["source"] for row in csv.DictReader(file)})

    header = ["Source left out", "Steps reported", "False incidents", "After labelling those"]
    table = Table("process-sources", header)
    for source in ["", *context.size(sources, quick=sources[:1])]:
        without = ["--without-source", source] if source else []
        context.watchfire("train --out processes.model --process-table", starts, *without)
        options = [NO_RULES, *only("Process trees"), "--model", "processes.model"]
        before = total(context, *options, prefix=WINDOWS)

        labelled = "–"
        if before["false"]:
            state = f"labels-{source}"
            label_false_incidents(context, *options, state=state)
            after = total(context, *options, "--state", state, prefix=WINDOWS)
            labelled = f"{after['found']} steps, {errors(after['false'])} false"

        steps = share(before["found"], before["steps"])
        table.add(source or "None", steps, errors(before["false"]), labelled)
    return table


def measure(context: Context) -> Iterator[Table]:
    yield compare_methods(context)
    yield leave_sources_out(context)
