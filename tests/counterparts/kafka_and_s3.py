"""A topic on librdkafka's mock cluster and a bucket on moto, read across the loss of the reader."""

import gzip
import json

import boto3
import confluent_kafka
from harness import NODES, cleared, require, until


def run(cluster):
    require("moto_server")
    producer = confluent_kafka.Producer({"test.mock.num.brokers": 1, "compression.type": "lz4", "log_level": 0})
    [broker] = producer.list_topics("logs", timeout=30).brokers.values()
    endpoint = f"http://127.0.0.1:{cluster.spare_ports[0]}"
    cluster.spawn("moto_server", "-H", "127.0.0.1", "-p", cluster.spare_ports[0])
    s3 = boto3.client("s3", endpoint_url=endpoint, region_name="us-east-1", aws_access_key_id="id",
                      aws_secret_access_key="key")
    until("moto listens", lambda: "Running on" in (cluster.dir / "programs.log").read_text())
    s3.create_bucket(Bucket="audit")

    def publish(round_):
        """Adds 40 records that match a rule to each source. Later objects have lower keys."""
        records = [cleared("") | {"EventTime": f"2026-12-22T05:{round_:02}:{n:02}Z"} for n in range(40)]
        for n, record in enumerate(records):
            producer.produce("logs", json.dumps(record | {"Hostname": "kafka1"}), partition=n % 4)
        assert producer.flush(30) == 0
        lines = "".join(json.dumps(record | {"Hostname": "bucket1"}) + "\n" for record in records)
        s3.put_object(Bucket="audit", Key=f"logs/{9 - round_} a.json.gz", Body=gzip.compress(lines.encode()))

    def expect(count, node):
        for host in ["kafka1", "bucket1"]:
            until(f"{count} events of {host}", lambda host=host: cluster.finding(host, node)["verdicts"] >= count, 150)
            assert cluster.finding(host, node)["verdicts"] == count

    call = {"eventTime": "2026-01-05T08:00:00Z", "eventSource": "s3.amazonaws.com", "eventName": "GetObject",
            "sourceIPAddress": "203.0.113.9", "userIdentity": {"type": "IAMUser", "userName": "mallory"}}
    stop = call | {"eventSource": "cloudtrail.amazonaws.com", "eventName": "StopLogging"}
    trail = json.dumps({"Records": [call | {"padding": "x" * 2000}] * 400 + [stop]})
    s3.put_object(Bucket="audit", Key="logs/CloudTrail/1.json.gz", Body=gzip.compress(trail.encode()))
    s3.put_object(Bucket="audit", Key="logs/broken.gz", Body=gzip.compress(b"text\n" * 999)[:-20])
    s3.put_object(Bucket="audit", Key="logs/a-cold.json", Body=b"{}", StorageClass="GLACIER")
    s3.put_object(Bucket="audit", Key="logs/" + "k" * 1010, Body=json.dumps(cleared("longkey1")))
    publish(0)
    cluster.start(f'[[kafka]]\nbrokers = ["{broker.host}:{broker.port}"]\ntopic = "logs"\n'
                  f'[[s3]]\nurl = "s3://audit/logs"\nendpoint = "{endpoint}"\ninterval_secs = 1\n')
    expect(40, 0)
    cluster.finding("mallory")
    cluster.finding("longkey1")
    for key in ["broken.gz: ", "a-cold.json is denied"]:
        until(f"a warning about {key}", lambda key=key: key in (cluster.dir / "programs.log").read_text())
    cluster.wait_for_warning("s3:audit/logs")
    # The denied object fails at every listing, which must not hide a later problem.
    s3.put_object(Bucket="audit", Key="logs/late.gz", Body=gzip.compress(b"text\n" * 999)[:-20])
    until("a warning about late.gz", lambda: "late.gz: " in (cluster.dir / "programs.log").read_text())
    # Whichever node reads a source is killed in one of these rounds.
    for node, name in enumerate(NODES):
        publish(2 * node + 1)
        cluster.kill(name)
        publish(2 * node + 2)
        expect(40 * (2 * node + 3), (node + 1) % 3)
        cluster.start_node(name)
        cluster.wait_ready(node)
