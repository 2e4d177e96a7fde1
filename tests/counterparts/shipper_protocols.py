"""Elastic's, Splunk's and OpenTelemetry's clients, UDP syslog, and the examples in deploy/shippers.

The shippers of those examples cannot be installed, so their requests are replayed: see Vector's
`sinks/splunk_hec`, Fluent Bit's `out_splunk`, Beats' `eslegclient` and the Collector's `otlphttpexporter`.
"""

import base64
import gzip
import json
import socket
import subprocess

import elasticsearch
import elasticsearch.helpers
import yaml
from google.protobuf.json_format import ParseDict
from google.rpc.status_pb2 import Status
from harness import HERE, cleared, failures, require, until
from opentelemetry.exporter.otlp.proto.http.log_exporter import OTLPLogExporter
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest
from opentelemetry.sdk.logs import LoggerProvider
from opentelemetry.sdk.logs.export import BatchLogRecordProcessor

GZIP = {"Content-Encoding": "gzip"}
SPLUNK = """
const { Logger } = require("splunk-logging");
const [url, token, message] = process.argv.slice(1);
const logger = new Logger({ url, token });
logger.eventFormatter = (text) => text;
logger.error = (error) => { console.log(error.message); process.exit(1); };
logger.send({ message }, (_, response, body) => console.log(body.text));
"""


def example(name):
    return yaml.safe_load((HERE / "../../deploy/shippers" / name).read_text())


def bulk(documents):
    return gzip.compress("".join('{"create":{}}\n' + json.dumps(it) + "\n" for it in documents).encode())


def replay_examples(cluster, key):
    def send(method, path, headers, body=None):
        return cluster.call(method, path, body, headers=headers, key="")

    secret = example("filebeat.yml")["output.elasticsearch"]["api_key"].replace("${WATCHFIRE_KEY}", key)
    beat = {"Authorization": "ApiKey " + base64.b64encode(secret.encode()).decode(), "Accept": "application/json"}
    assert send("GET", "/", beat)["version"]["number"].startswith("8.")
    assert send("GET", "/_license?human=false", beat)["license"]["status"] == "active"
    for path in ["/_ilm/policy/filebeat", "/_index_template/filebeat-8", "/_data_stream/filebeat-8"]:
        send("GET", path, beat)
    documents = [{"@timestamp": "2026-01-05T10:02:00Z", "message": line, "host": {"name": "gate1"},
                  "agent": {"type": "filebeat"}, "log": {"offset": 0}} for line in failures("198.51.100.11")]
    assert not send("POST", "/_bulk", beat | GZIP, bulk(documents))["errors"]

    sink = example("vector.yaml")["sinks"]["watchfire"]
    assert sink["type"] == "splunk_hec_logs" and sink["encoding"]["codec"] == "text"
    hec = {"Authorization": f"Splunk {key}", "X-Splunk-Request-Channel": "0aeeac95-ac74-4aa9-b30d-6c4c0ac581ba",
           "Content-Type": "application/json"}
    send("GET", "/services/collector/health/1.0", hec)
    events = "".join(json.dumps({"event": line, "fields": {}, "time": 1767607320.5, "host": "gate1"})
                     for line in failures("198.51.100.12"))
    ack = send("POST", "/services/collector/event", hec | GZIP, gzip.compress(events.encode()))["ackId"]
    acks = cluster.call("POST", "/services/collector/ack", {"acks": [ack, ack + 1]}, headers=hec, node=2)["acks"]
    assert acks == {str(ack): True, str(ack + 1): False}

    [output] = example("fluent-bit.yaml")["pipeline"]["outputs"]
    assert output["name"] == "splunk" and output["event_key"] == "$log"
    events = "".join(json.dumps({"time": 1767607320.5, "event": line}) for line in failures("198.51.100.13"))
    send("POST", "/services/collector/event", {"Authorization": f"Splunk {key}"}, events.encode())

    header = example("otel-collector.yaml")["exporters"]["otlphttp"]["headers"]["Authorization"]
    records = [{"observedTimeUnixNano": "1767607320000000000", "body": {"stringValue": line}}
               for line in failures("198.51.100.14")]
    request = {"resourceLogs": [{"resource": {}, "scopeLogs": [{"scope": {}, "logRecords": records}]}]}
    otlp = {"Authorization": header.replace("${env:WATCHFIRE_KEY}", key), "Content-Type": "application/x-protobuf"}
    encoded = ParseDict(request, ExportLogsServiceRequest()).SerializeToString()
    assert send("POST", "/v1/logs", otlp | GZIP, gzip.compress(encoded)) == b""
    records[:] = [{"body": {"stringValue": json.dumps(cleared("otlp2"))}}]
    assert cluster.call("POST", "/v1/logs", request) == {}


def run(cluster):
    require("node")
    if subprocess.run(["node", "-e", 'require("splunk-logging")'], capture_output=True, check=False).returncode:
        raise RuntimeError("splunk-logging is not in NODE_PATH")
    port = cluster.spare_ports[0]
    udp = f'[[syslog]]\nlisten = "127.0.0.1:{port}"\nprotocol = "udp"\nsenders = ["127.0.0.1"]\n'
    cluster.start(lambda name: udp if name == "us-1" else "")
    key = cluster.run("access", "key", "shipper", "--role", "shipper").split()[0]
    cluster.settle()

    client = elasticsearch.Elasticsearch(cluster.url(), api_key=("any", key))
    assert client.ping() and client.cluster.health()["status"] == "green"
    assert elasticsearch.helpers.bulk(client, [{"_index": "logs", "_source": cleared("elastic1")}]) == (1, [])
    assert b"<html" in cluster.request("GET", "/", headers={"Accept": "text/html"})[2]

    for token, expected in [(key, "Success"), ("wrong", "Invalid token")]:
        command = ["node", "-e", SPLUNK, cluster.url(1), token, json.dumps(cleared("splunk1"))]
        result = subprocess.run(command, capture_output=True, text=True, timeout=60, check=False)
        assert expected in result.stdout, result
    assert cluster.request("OPTIONS", "/services/collector/event/1.0", key="")[0] == 200
    cluster.call("POST", "/services/collector/raw/1.0?host=gate9", "\n".join(failures("198.51.100.15")).encode())

    provider = LoggerProvider()
    exporter = OTLPLogExporter(cluster.url(2) + "/v1/logs", headers={"Authorization": f"Bearer {key}"})
    provider.add_log_record_processor(BatchLogRecordProcessor(exporter))
    provider.get_logger("shipped").emit(body=json.dumps(cleared("otlp1")))
    provider.shutdown()
    assert cluster.request("POST", "/v1/logs", b"\xff")[0] == 400
    status, _, refusal = cluster.request("POST", "/v1/logs", b"\xff", {"Content-Type": "application/x-protobuf"})
    assert status == 400 and "invalid OTLP" in Status.FromString(refusal).message
    status, _, refusal = cluster.request("POST", "/v1/logs", {}, key="wrong")
    assert status == 401 and ParseDict(refusal, Status(), ignore_unknown_fields=True).message

    for source in ["127.0.0.1", "127.0.0.2"]:
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.bind((source, 0))
            for line in failures("198.51.100.16", 60):
                sender.sendto(f"<38>{line}".encode(), ("127.0.0.1", port))
    cluster.wait_for_warning("127.0.0.2")

    replay_examples(cluster, key)
    for entity in ["elastic1", "splunk1", "otlp1", "otlp2", *(f"198.51.100.{n}" for n in range(11, 17))]:
        cluster.finding(entity)

    # A node that restarts without a quorum cannot analyze.
    for name in cluster.nodes:
        cluster.kill(name)
    cluster.start_node("eu-1")
    until("HEC is unhealthy", lambda: cluster.request("GET", "/services/collector/health")[0] == 503)
