"""The analysis routes, CORS, and exports as independent libraries read them."""

import csv
import io
import json
import time

import jsonschema
import ocsf_json_schema
import pypdf
import stix2
from harness import cleared, failures, until

ORIGIN = "https://soc.example.com"


def check_analysis(cluster):
    result = cluster.call("POST", "/api/threat/detect-realtime", {"events": [*failures("198.51.100.7"), cleared("=ws1")]})
    assert [it["line"] for it in result["results"]] == list(range(1, 102))
    assert result["results"][-1]["threat"] and not result["results"][0]["threat"] and result["threats"]

    def logon(day, source="10.0.0.5", host="desk1"):
        return {"eventType": "login", "sourceIp": source, "host": host, "timestamp": f"2026-01-{day:02}T09:00:00Z"}

    behavior = "/api/threat/analyze-behavior"
    usual = cluster.call("POST", behavior, {"userId": "ann", "events": [logon(day) for day in range(6, 30)]})["user"]
    odd = cluster.call("POST", behavior, {"userId": "ann", "events": [logon(30, "10.9.9.9", "vault1")]})
    assert odd["results"][0]["deviation"]["newHost"] and odd["user"]["profileDeviation"] > usual["profileDeviation"]
    until("another node has the profile", lambda: (
        cluster.call("POST", behavior, {"userId": "ann"}, node=1)["user"]["profile"] or {}).get("logons") == 25)
    assert cluster.call("GET", "/api/v1/accounts/root")["threats"]

    for invalid, field in [({"userId": 42}, "string"), ({"userId": "a" * 300}, "userId"), ({"user": "ann"}, "`user`")]:
        status, _, problem = cluster.request("POST", behavior, {"events": [logon(6)]} | invalid)
        assert status == 422 and field in problem["detail"]
    for node in range(2):
        undated = {"userId": "bob", "events": [{"eventType": "login", "host": "desk2"}]}
        cluster.call("POST", behavior, undated, headers={"Idempotency-Key": "k"}, node=node)
        # The repetition must arrive in another second, which would give it another timestamp.
        time.sleep(1.1)
    assert 'reason="duplicate"' in "".join(
        line for line in cluster.call("GET", "/metrics", node=1).decode().splitlines() if line.endswith(" 1"))

    def flow(n, sent=900):
        return {"timestamp": 1769800000 + n, "sourceIp": f"10.0.0.{n % 20}", "destinationIp": "10.0.1.1",
                "destinationPort": 443, "bytesSent": sent + n % 97, "bytesReceived": 5000 + n % 89, "duration": 1}

    network = "/api/threat/monitor-network"
    cluster.call("POST", network, {"events": [flow(n) for n in range(4000)]})
    strange = flow(4001, 10**10) | {"destinationIp": "203.0.113.9", "destinationPort": 4444, "duration": 9000}
    first, second = until("the flows are scored", lambda: [
        it for it in cluster.call("POST", network, {"events": [flow(4000), strange]})["results"] if it["score"] is not None])
    assert second["score"] > first["score"] and "forest" in [vote["detector"] for vote in second["votes"]]

    metrics = cluster.call("GET", "/api/threat/dashboard-metrics?region=eu")["performanceMetrics"]
    assert metrics["eventsPerSecond"] > 0 and metrics["memoryBytes"] > 0 and list(metrics["byNode"]) == ["eu-1"]
    assert cluster.request("GET", "/api/threat/dashboard-metrics?region=zz")[0] == 404
    [node] = cluster.call("POST", "/api/ml/model-status", {"region": "eu"})["nodes"].values()
    assert node["performance"]["detectors"] and node["performance"]["modelBytes"] > 0


def check_export(cluster):
    cluster.call("POST", "/api/v1/logs", "\n".join(json.dumps(cleared(f"pc{n}")) for n in range(1200)).encode())

    def export(query):
        return cluster.call("GET", f"/api/threat/export?format={query}")

    day = "&since=2026-12-22T00:00:00Z&until=2026-12-23T00:00:00Z"
    cluster.settle()
    assert len(export("json" + day)) == 1201
    rows = list(csv.DictReader(io.StringIO(export("csv").decode())))
    ranks = [["critical", "high", "medium", "low", "informational"].index(row["severity"]) for row in rows]
    assert ranks == sorted(ranks) and len({row["id"] for row in rows}) == len(rows) > 1201
    assert "'=ws1" in [row["entity"] for row in rows] and export("json&until=2000-01-01T00:00:00Z") == []
    kinds = [stix2.parse(it).type for it in export("stix")["objects"]]
    assert kinds.count("incident") == len(rows) and {"ipv4-addr", "attack-pattern"} <= set(kinds)
    pages = pypdf.PdfReader(io.BytesIO(export("pdf" + day)), strict=True).pages
    assert "1,201 findings" in pages[0].extract_text() and "1000 most severe" in pages[-1].extract_text()

    findings = [json.loads(line) for line in export("ocsf").splitlines()]
    schemas = ocsf_json_schema.OcsfJsonSchemaEmbedded(
        ocsf_json_schema.get_ocsf_schema(version=findings[0]["metadata"]["version"]))
    for finding in {it["finding_info"]["title"][:12]: it for it in findings}.values():
        schema = schemas.get_class_schema("detection_finding", finding["metadata"].get("profiles", []))
        jsonschema.Draft202012Validator(schema).validate(finding)


def check_cors(cluster):
    for origin, expected in [(ORIGIN, 200), ("https://other.example.com", 403)]:
        preflight = {"Origin": origin, "Access-Control-Request-Method": "POST"}
        headers = cluster.request("OPTIONS", "/api/v1/logs", headers=preflight, key="")[1]
        assert headers["access-control-allow-origin"] == (origin if expected == 200 else None)
        assert cluster.request("POST", "/api/v1/logs", cleared("ws2"), {"Origin": origin})[0] == expected
    cookie = {"Origin": ORIGIN, "Cookie": "watchfire-x=y"}
    assert cluster.request("POST", "/api/v1/logs", cleared("ws2"), cookie, key="")[0] == 403


def run(cluster):
    cluster.start(f'[api]\ncors_origins = ["{ORIGIN}"]\n')
    check_analysis(cluster)
    check_export(cluster)
    check_cors(cluster)
