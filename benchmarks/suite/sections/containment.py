"""Tabulates the time until nftables or a mock of AWS IAM refuses an attacker."""

import os
from collections.abc import Iterator

from suite.cluster import run_scenario
from suite.context import Context, SectionError, extract, require_programs
from suite.page import Table, all_of

PLAYBOOKS = {"Break-in": "block address", "Stolen key": "deny in iam"}


def measure(context: Context) -> Iterator[Table]:
    require_programs("ip", "nft", "aws", "moto_server")
    if os.geteuid() != 0:
        raise SectionError("its network namespace needs root")
    output = run_scenario(context, "response_times", trials=context.rounds, selector_trials=0)

    header = ["Attack", "Path", "Mean from the first event", "Maximum", "Verified runs"]
    table = Table("containment", header)
    for attack, playbook in PLAYBOOKS.items():
        for path in ("automatic", "manual"):
            times = extract(rf"{playbook}, {path}: mean (\S+ s), maximum (\S+ s)", output)
            runs = extract(rf"{playbook}, {path}: (\d+) of (\d+) runs verified", output)
            table.add(attack, path.capitalize(), *times.groups(), all_of(*map(int, runs.groups())))
    yield table
