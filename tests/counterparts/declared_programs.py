"""A declared program gets any text as one argument and as JSON, and none of it runs."""

import json
import sys

from harness import Cluster
from playbook_runs import activate_samples, expect_run, set_up_responses

RECORDER = """
import json, sys
with open("calls.jsonl", "a") as calls:
    print(json.dumps([sys.argv[1:], json.load(sys.stdin)]), file=calls)
"""


def run(cluster: Cluster) -> None:
    recorder = RECORDER.replace("calls.jsonl", str(cluster.dir / "calls.jsonl"))
    command = [sys.executable, str(cluster.write("recorder.py", recorder)), "{account}"]
    cluster.start()
    activate_samples(cluster, "end-sessions")
    set_up_responses(cluster, f"""
        site.safety.accounts = ["backup"]
        site.programs.end-sessions.command = {json.dumps(command)}
    """)

    marker = cluster.dir / "marker"
    accounts = ["ann", f"x[$(touch {marker})]", f"a b'; touch {marker}; '"]
    for account in accounts:
        expect_run(cluster, "end sessions", f"--set=account={account}", "succeeded")
    expect_run(cluster, "end sessions", "--set=account=--all", "would be read as an option")
    expect_run(cluster, "end sessions", "--set=account=backup", "is protected")

    calls = [json.loads(line) for line in (cluster.dir / "calls.jsonl").read_text().splitlines()]
    assert calls == [[[account], {"account": account}] for account in accounts], calls
    assert not marker.exists()
