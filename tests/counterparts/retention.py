"""Expiry of training samples, which begins ten minutes after a node has started."""

import time

from harness import until
from privacy import kinds
from records import send, ssh


def run(cluster):
    cluster.start("[retention]\nsamples_days = 1\n")
    ages = {"zq.old": 3 * 86_400, "zq.new": 3_600}
    for name, age in ages.items():
        at = int(time.time()) - age
        for node in range(3):
            send(cluster, [ssh(at + n, "gate1", "Accepted", name, f"10.1.{age % 7}.{node + 1}") for n in range(20)], node)
        until("the samples", lambda name=name: "training_sample" in kinds(cluster, name))
    until("the expiry", lambda: time.sleep(5) or "training_sample" not in kinds(cluster, "zq.old"), timeout=700)
    assert "record" in kinds(cluster, "zq.old") and "training_sample" in kinds(cluster, "zq.new")
