"""Odd messages and failing brokers cost no other messages, and every login mechanism works."""

import itertools
import json
import ssl
import subprocess

import confluent_kafka
from harness import cleared, require, until
from kafka_brokers import FETCH, PASSWORD, USER, Brokers, SecureFront

CODECS = ["none", "gzip", "snappy", "lz4", "zstd"]
MECHANISMS = ["plain", "scram-sha-256", "scram-sha-512"]
SECONDS = itertools.count()


def publish(settings, topic, host, partition=0):
    """Adds ten records that match a rule, with null headers, and a message without a value."""
    producer = confluent_kafka.Producer({"log_level": 0, "linger.ms": 100} | settings)
    for second in itertools.islice(SECONDS, 10):
        record = cleared(host) | {"EventTime": f"2026-12-22T05:{second // 60:02}:{second % 60:02}Z"}
        producer.produce(topic, json.dumps(record), partition=partition, headers=[("trace", None)])
    producer.produce(topic, None, key=b"\xff", partition=partition)
    assert producer.flush(30) == 0


def expect(cluster, host, count):
    until(f"{count} events of {host}", lambda: cluster.finding(host)["verdicts"] >= count)
    assert cluster.finding(host)["verdicts"] == count


def secured_topics(cluster):
    """Fills one topic through each mechanism, and returns the configuration that reads them."""
    command = ("openssl req -x509 -newkey rsa:2048 -nodes -keyout broker.key -out broker.pem -subj /CN=broker "
               "-addext subjectAltName=IP:127.0.0.1")
    subprocess.run(command.split(), cwd=cluster.dir, check=True, capture_output=True)
    certificate = cluster.dir / "broker.pem"
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(certificate, cluster.dir / "broker.key")
    front = SecureFront(Brokers(1), tls)

    def entry(name, mechanism, password):
        return (f'[[kafka]]\nname = "{name}"\ntopic = "{mechanism}"\nbrokers = ["{front.address}"]\n'
                f'authorities = "{certificate}"\nmechanism = "{mechanism}"\nuser = "{USER}"\n'
                f'password = "{cluster.write(name, password)}"\n')

    config = entry("refused", "scram-sha-256", "wrong")
    for mechanism in MECHANISMS:
        settings = {"bootstrap.servers": front.address, "security.protocol": "sasl_ssl",
                    "ssl.ca.location": str(certificate), "sasl.mechanism": mechanism.upper(),
                    "sasl.username": USER, "sasl.password": PASSWORD}
        publish(settings, mechanism, mechanism)
        config += entry(mechanism, mechanism, PASSWORD)
    return config


def run(cluster):
    require("openssl")
    brokers = Brokers(3)
    # A real broker requires this version for a topic with `compression.type=zstd`.
    brokers.call("set_apiversion", FETCH, 10, 11)
    brokers.call("topic_create", b"logs", 3, 3)
    settings = {"bootstrap.servers": brokers.addresses[0]}
    for partition in range(3):
        brokers.call("partition_set_leader", b"logs", partition, partition + 1)
        for codec in CODECS:
            publish(settings | {"compression.type": codec}, "logs", f"host{partition}", partition)

    brokers.call("partition_set_leader", b"logs", 1, -1)
    brokers.call("broker_set_down", 3)
    cluster.start(f'[[kafka]]\nbrokers = {json.dumps(brokers.addresses[::-1])}\ntopic = "logs"\n'
                  + secured_topics(cluster))
    expect(cluster, "host0", 50)
    cluster.wait_for_warning("cannot read 2 of 3 partitions")

    for partition in [1, 2]:
        brokers.call("partition_set_leader", b"logs", partition, 2)
        expect(cluster, f"host{partition}", 50)

    # A broker stops answering on an open connection, and its partition moves.
    brokers.call("broker_set_rtt", 2, 600_000)
    brokers.call("partition_set_leader", b"logs", 1, 1)
    for partition in [0, 1]:
        publish(settings, "logs", f"host{partition}", partition)
        expect(cluster, f"host{partition}", 60)

    for mechanism in MECHANISMS:
        expect(cluster, mechanism, 10)
    cluster.wait_for_warning("authentication failed")
