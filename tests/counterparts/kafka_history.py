"""Each message counts once, although a partition is truncated and its topic is recreated."""

import json

import confluent_kafka
from harness import Cluster, cleared
from kafka_brokers import Brokers, Relay
from kafka_faults import expect

FIRST_MILLISECOND = 1_797_915_600_000


def broker_with(batches: list[tuple[str, int]]) -> Brokers:
    """Returns a broker with ten messages for each host and minute. Equal entries give equal batches."""
    brokers = Brokers(1)
    brokers.call("topic_create", b"logs", 1, 1)
    producer = confluent_kafka.Producer({"bootstrap.servers": brokers.addresses[0], "linger.ms": 500})
    producer.list_topics("logs", timeout=30)
    for host, minute in batches:
        for second in range(10):
            record = cleared(host) | {"EventTime": f"2026-12-22T05:{minute:02}:{second:02}Z"}
            producer.produce("logs", json.dumps(record), partition=0, timestamp=FIRST_MILLISECOND + 60_000 * minute)
        assert producer.flush(30) == 0
    return brokers


def run(cluster: Cluster) -> None:
    original = [("first", minute) for minute in range(5)]
    relay = Relay()
    relay.switch_to(broker_with(original))
    cluster.start(f'[[kafka]]\nbrokers = ["{relay.address}"]\ntopic = "logs"\n')
    expect(cluster, "first", 50)

    # An unclean election loses the last two batches, and the new leader has accepted another.
    relay.switch_to(broker_with([*original[:3], ("second", 10)]))
    expect(cluster, "second", 10)
    expect(cluster, "first", 50)

    # The new topic has already grown past the stored offset.
    relay.switch_to(broker_with([("third", minute) for minute in range(20, 27)]))
    expect(cluster, "third", 70)

    # The topic is recreated after a truncation, before any new message has been read.
    relay.switch_to(broker_with([("third", minute) for minute in range(20, 23)]))
    cluster.wait_for_warning("was truncated")
    relay.switch_to(broker_with([("fourth", minute) for minute in range(30, 35)]))
    expect(cluster, "fourth", 50)
