"""Kafka partitions and CloudTrail objects give every break-in, whatever the order of their records."""

import gzip
import json
import random
from datetime import UTC, datetime, timedelta

import boto3
import confluent_kafka
from harness import Cluster, require, until
from kafka_brokers import Brokers

BREAK_INS = 20
START = datetime(2026, 12, 22, 5, tzinfo=UTC)


def attempts(delivery: int) -> list[tuple[str, str, str, bool]]:
    """Returns the time, account, address and outcome of 15 failures and a success per break-in."""
    return sorted(
        (f"{START + timedelta(seconds=60 * n + 8 * attempt):%Y-%m-%dT%H:%M:%SZ}",
         f"user{delivery}x{n}", f"45.{delivery}.{n}.9", attempt == 15)
        for n in range(BREAK_INS) for attempt in range(16)
    )


def fill_topic(brokers: Brokers, topic: str, delivery: int, partitions: int) -> None:
    brokers.call("topic_create", topic.encode(), partitions, 1)
    producer = confluent_kafka.Producer({"bootstrap.servers": brokers.addresses[0], "linger.ms": 200})
    choose = random.Random(delivery)
    for time, user, address, succeeded in attempts(delivery):
        outcome = "Accepted" if succeeded else "Failed"
        line = f"{time} {user}host sshd[7]: {outcome} password for {user} from {address} port 4000 ssh2"
        producer.produce(topic, line, partition=choose.randrange(partitions))
    assert producer.flush(30) == 0


def console_logins(delivery: int) -> list[dict[str, object]]:
    return [
        {"eventTime": time, "eventSource": "signin.amazonaws.com", "eventName": "ConsoleLogin",
         "sourceIPAddress": address, "userIdentity": {"type": "IAMUser", "userName": user},
         "responseElements": {"ConsoleLogin": "Success" if succeeded else "Failure"}}
        for time, user, address, succeeded in attempts(delivery)
    ]


def fill_bucket(cluster: Cluster, endpoint: str) -> None:
    s3 = boto3.client("s3", endpoint_url=endpoint, region_name="us-east-1", aws_access_key_id="id",
                      aws_secret_access_key="key")
    until("moto listens", lambda: "Running on" in (cluster.dir / "programs.log").read_text())
    s3.create_bucket(Bucket="audit")
    for delivery, reorder in {3: len, 4: random.Random(1).shuffle, 5: list.reverse}.items():
        records = console_logins(delivery)
        for start in range(0, len(records), 80):
            part = records[start:start + 80]
            reorder(part)
            body = gzip.compress(json.dumps({"Records": part}).encode())
            s3.put_object(Bucket="audit", Key=f"logs/{delivery}-{start:04}.json.gz", Body=body)


def break_ins(cluster: Cluster, delivery: int) -> int:
    findings = cluster.call("GET", "/api/v1/findings?limit=1000")["threats"]
    names = {finding["entity"]["name"] for finding in findings if finding["severity"] == "critical"}
    return sum(name.startswith(f"45.{delivery}.") for name in names)


def run(cluster: Cluster) -> None:
    require("moto_server")
    brokers = Brokers(1)
    config = ""
    for delivery, partitions in {1: 1, 2: 6}.items():
        fill_topic(brokers, f"logs{delivery}", delivery, partitions)
        config += f'[[kafka]]\nbrokers = {json.dumps(brokers.addresses)}\ntopic = "logs{delivery}"\n'

    endpoint = f"http://127.0.0.1:{cluster.spare_ports[0]}"
    cluster.spawn("moto_server", "-H", "127.0.0.1", "-p", cluster.spare_ports[0])
    fill_bucket(cluster, endpoint)
    cluster.start(f'{config}[[s3]]\nurl = "s3://audit/logs"\nendpoint = "{endpoint}"\ninterval_secs = 1\n')

    for delivery in range(1, 6):
        until(f"the break-ins of delivery {delivery}",
              lambda delivery=delivery: break_ins(cluster, delivery) == BREAK_INS)
