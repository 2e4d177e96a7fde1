"""Runs the sample playbooks on a cluster, and checks how the runs end."""

import json

from harness import Cluster


def activate_samples(cluster: Cluster, *samples: str) -> None:
    for sample in samples:
        path = cluster.write("sample.json", cluster.run("playbook", "sample", sample))
        cluster.run("playbook", "publish", path)
        cluster.run("playbook", "activate", sample.replace("-", " "), 1)


def set_up_responses(cluster: Cluster, config: str) -> None:
    cluster.run("respond", "setup", cluster.write("response.toml", config), "--replace", "--allow-incomplete")
    cluster.settle()


def expect_run(cluster: Cluster, playbook: str, option: str, expected: str) -> str:
    """Runs a playbook, whose report must contain `expected`, and returns the run's ID."""
    run = json.loads(cluster.try_run("respond", "run", playbook, option, "--output", "json").stdout)["run"]
    cluster.settle()
    shown = cluster.run("respond", "show", run)
    assert expected in shown, f"{option}: {shown}"
    return run


def undo(cluster: Cluster, run: str) -> None:
    """Asks for an undo. The caller checks its effect, and may expect it to fail."""
    result = cluster.try_run("respond", "undo", run, "--output", "json")
    assert json.loads(result.stdout)["stopped"] == run, result
    cluster.settle()
