"""A partition stays at its offset while the archive cannot store its messages."""

import time

from harness import Cluster, until
from kafka_brokers import Brokers
from kafka_faults import expect, publish

NODE = "eu-1"


def run(cluster: Cluster) -> None:
    brokers = Brokers(1)
    brokers.call("topic_create", b"logs", 1, 1)
    address = brokers.addresses[0]
    cluster.start(f'[[kafka]]\nbrokers = ["{address}"]\ntopic = "logs"\n', names=[NODE])

    cluster.run("actors", "suspend", NODE, "node/edge/archive/writer")
    publish({"bootstrap.servers": address}, "logs", "web1")
    expect(cluster, "web1", 10)
    cluster.wait_for_warning("writer is stopped")
    time.sleep(3)  # An acknowledgement would be committed within this time.

    cluster.kill(NODE)
    cluster.start_node(NODE)

    until("the messages are archived", lambda: cluster.try_run("search", "* | count").stdout == "10\n")
    expect(cluster, "web1", 10)
