"""A client generated from `/openapi.json`, and real responses validated against that document."""

import importlib
import json
import os
import re
import subprocess
import sys

import jsonschema
from harness import HERE, cleared, failures, require


def validate(cluster, spec, method, template, values, body=None):
    path = re.sub(r"\{(\w+)\}", lambda name: values[name[1]], template)
    status, headers, answer = cluster.request(method.upper(), path, body)
    responses = spec["paths"][template.split("?")[0]][method]["responses"]
    if "json" in headers.get("content-type", ""):
        schema = responses.get(str(status), responses["default"])["content"][headers["content-type"]]["schema"]
        jsonschema.Draft202012Validator(schema | {"components": spec["components"]}).validate(answer)
    assert status < 300, f"{path}: {answer}"


def untyped_objects(value, path=""):
    if isinstance(value, dict) and value.get("type") in ("object", ["object", "null"]):
        if not value.get("properties") and not value.get("additionalProperties"):
            yield path
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else []
    for key, child in children:
        yield from untyped_objects(child, f"{path}/{key}")


def run(cluster):
    require("openapi-python-client")
    cluster.start()
    spec = cluster.call("GET", "/openapi.json")
    operations = [(method, path, it) for path, item in spec["paths"].items() for method, it in item.items()]
    listing = "".join(sorted(f"{it['operationId']} {method.upper()} {path}\n" for method, path, it in operations))
    golden = HERE / "../golden/operations.txt"
    if os.environ.get("UPDATE_GOLDEN"):
        golden.write_text(listing)
    assert listing == golden.read_text(), "operation IDs changed; set UPDATE_GOLDEN=1 if that is intended"
    ids = {it["operationId"] for *_, it in operations}
    assert len(ids) == len(operations)
    # These hold the user's own JSON: Jira's fields, a log record and a playbook.
    assert sorted(untyped_objects(spec)) == [
        "/components/schemas/Channel_jira/properties/fields",
        "/components/schemas/JiraChannel/properties/fields",
        "/components/schemas/SubmittedRecord/oneOf/1",
        "/paths//api/v1/playbooks/post/requestBody/content/application/json/schema",
    ]
    assert set(re.findall(r'"#/components/schemas/([^"]+)"', json.dumps(spec))) <= spec["components"]["schemas"].keys()

    generated = subprocess.run(
        ["openapi-python-client", "generate", "--meta", "none", "--output-path", cluster.dir / "generated",
         "--path", cluster.write("openapi.json", json.dumps(spec))], capture_output=True, text=True, check=True)
    modules = {it.stem: f"generated.api.{it.parent.name}.{it.stem}" for it in cluster.dir.glob("generated/api/*/[a-z]*.py")}
    assert modules.keys() == ids, f"{ids - modules.keys()} {generated.stdout} {generated.stderr}"
    assert "Unable to" not in generated.stdout + generated.stderr, generated.stdout + generated.stderr

    sys.path.append(str(cluster.dir))
    client = importlib.import_module("generated").AuthenticatedClient(cluster.url(), cluster.key)
    models = importlib.import_module("generated.models")

    functions = {name: importlib.import_module(module).sync_detailed for name, module in modules.items()}

    def call(operation, *arguments, **options):
        response = functions[operation](*arguments, client=client, **options)
        assert response.status_code < 300, response.content
        return response.parsed

    events = [*failures("198.51.100.7"), json.dumps(cleared("ws1"))]
    finding = call("analyze_records_in_real_time", body=models.AnalysisRequest(events=events)).threats[0]
    cluster.settle()
    incident = call("list_incidents")[0]
    assert call("explain_finding", finding.id).matched_rules
    call("comment_on_incident", incident.id, body=models.CommentRequest(text="Blocked."))
    close = models.IncidentUpdateRequest(status=models.RequestedStatus.CLOSED, reason="true_positive")
    assert call("triage_incident", incident.id, body=close).status == "closed"
    assert "Blocked." in [entry.text for entry in call("show_incident", incident.id).history]

    cluster.call("POST", "/api/v1/exceptions", {"host": "10.0.0.5", "reason": "scanner"})
    cluster.run("notify", "add", "log", "file")
    cluster.run("privacy", "pseudonyms", "viewer")
    rule = cluster.call("GET", "/api/v1/rules")["rules"][0]["id"]
    for method, path, it in operations:
        is_stream = path in ("/api/v1/events", "/api/v1/socket", "/api/v1/openid")
        if method == "get" and not is_stream and not any(p.get("required") for p in it.get("parameters", [])):
            validate(cluster, spec, method, path, {})
    for method, path, values, body in [
        ("get", "/api/v1/findings/{id}/explanation", {"id": finding.id}, None),
        ("get", "/api/v1/incidents/{id}", {"id": incident.id}, None),
        ("get", "/api/v1/rules/{id}", {"id": rule}, None),
        ("get", "/api/v1/accounts/{name}", {"name": "root"}, None),
        ("get", "/api/v1/members/{name}/actors/{actor}", {"name": "eu-1", "actor": "coordinator"}, None),
        ("get", "/api/threat/export?format=json", {}, None),
        ("post", "/api/v1/rules/{id}/tests", {"id": rule}, {"records": events[0]}),
        ("post", "/api/v1/rules/{id}/backtests", {"id": rule}, {}),
        ("post", "/api/v1/search", {}, {"query": "root | count by src_ip", "summary": True}),
        ("post", "/api/threat/analyze-behavior", {}, {"events": events, "userId": "root"}),
        ("put", "/api/v1/regions/{name}/order", {"name": "eu"}, {"order": "drain", "plan": True}),
        ("patch", "/api/v1/learning", {}, {"hours": 48}),
        ("post", "/_bulk", {}, b'{"index":{}}\n{"message":"a"}\n{"index":{}}\n1\n'),
    ]:
        validate(cluster, spec, method, path, values, body)
