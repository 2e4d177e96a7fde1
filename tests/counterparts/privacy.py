"""Export and erasure of a person's data, across a partition and restores; holds and pseudonyms."""

import json
import shutil
import signal
import time

import duckdb
from encryption import data, traces
from harness import NODES, Service, until
from records import guesses, process, send, ssh, utc

NOW = int(time.time())
ERASED, HELD, OTHER = "zq.erased", "zq.held", "zq.other"
DUMP = "procdump.exe -ma lsass.exe out.dmp"


def adds_provider(at, name):
    return json.dumps({"uuid": f"u{at}", "published": utc(at), "eventType": "system.idp.lifecycle.create",
                       "actor": {"alternateId": name}, "outcome": {"result": "SUCCESS"}})


def export(cluster, name):
    return [json.loads(line) for line in cluster.run("privacy", "export", name).splitlines()]


def kinds(cluster, name):
    result = cluster.try_run("privacy", "export", name)
    return {json.loads(line)["kind"] for line in result.stdout.splitlines()} if result.returncode == 0 else None


def findings(cluster, node):
    return cluster.call("GET", "/api/v1/findings", node=node)["threats"]


def plant(cluster, hook):
    at = NOW - 7_200
    for node, name in enumerate([ERASED, HELD, OTHER]):
        # One finding is about the account, one has it in its evidence, and one has it as its target.
        send(cluster, [adds_provider(at + node, name)], node)
        send(cluster, [process(at + node, f"pc{node}", name, DUMP)], node)
        send(cluster, guesses(at, "gate1", name, f"203.0.113.{node + 1}"), node)
    for node in range(3):
        send(cluster, [ssh(at + 600 + n, "gate2", "Accepted", ERASED, f"10.1.0.{node + 1}") for n in range(20)], node)
    send(cluster, [json.dumps({"EventTime": "2026-01-01T00:00:00Z", "Message": f"Name:\t{ERASED.upper()}"})])
    for node in range(3):
        cluster.finding(ERASED, node)
    cluster.settle()
    incident = cluster.call("GET", "/api/v1/incidents?q=203.0.113.3")[0]
    cluster.run("incidents", "comment", incident["id"], f"Ask {ERASED} about this")
    cluster.run("label", cluster.finding("203.0.113.1")["id"], "tp")
    cluster.settle()
    assert hook.bodies(ERASED)
    expected = {"finding", "incident", "comment", "evidence", "label", "search_terms", "profile",
                "training_sample", "delivery", "record", "timeline"}
    until(f"all of {expected}", lambda: print(found := kinds(cluster, ERASED)) or found == expected)
    cluster.try_run("learning", "run")
    assert len([it for it in export(cluster, ERASED) if it["kind"] == "record"]) == 103
    return incident["id"]


def assert_erased(cluster):
    until("all nodes", lambda: cluster.try_run("privacy", "status").returncode == 0)
    assert export(cluster, ERASED) == []
    for node, name in enumerate(NODES):
        assert ERASED not in json.dumps(findings(cluster, node))
        # The attack on the account is still known.
        cluster.finding("203.0.113.1", node)
        assert traces(data(cluster, name), [ERASED, ERASED.upper()]) == []
        for segment in data(cluster, name).glob("archive/*.parquet"):
            assert duckdb.sql(f"SELECT raw FROM '{segment}' WHERE raw ILIKE '%{ERASED}%'").fetchall() == []

    cluster.settle("--all")
    assert findings(cluster, 0) == findings(cluster, 1) == findings(cluster, 2)
    assert len([it for it in export(cluster, OTHER) if it["kind"] == "record"]) == 42


def restore(cluster, name):
    shutil.rmtree(data(cluster, name))
    cluster.run("backup", "restore", "--config", data(cluster, f"{name}.toml"), "--from", f"backup/{name}")
    assert traces(data(cluster, name), [ERASED])


def erases(cluster, incident):
    for name in NODES:
        cluster.kill(name)
        cluster.run("backup", "create", "--config", data(cluster, f"{name}.toml"), "--out", f"backup/{name}")
    for name in NODES:
        cluster.start_node(name)
    cluster.settle("--all")
    cluster.run("privacy", "hold", HELD, "--reason", "case 17")
    assert "legal hold" in cluster.try_run("privacy", "erase", HELD, "--yes").stderr
    cluster.settle()
    assert "suspends" in cluster.run("privacy", "retention")
    plan = cluster.try_run("privacy", "erase", ERASED)
    assert plan.returncode == 1 and "delete 1 finding" in plan.stdout and kinds(cluster, ERASED), plan
    assert "many spellings" not in plan.stderr

    # A stopped process is cut off but keeps its memory, as in a partition.
    cluster.nodes["ap-1"].send_signal(signal.SIGSTOP)
    try:
        erase = lambda: cluster.try_run("privacy", "erase", ERASED, "--yes").stdout
        output = until("the erasure", lambda: "has applied" in (it := erase()) and it)
        assert output.count("has applied 1 erasure") == 2 and "it erases when it returns" in output, output
    finally:
        cluster.nodes["ap-1"].send_signal(signal.SIGCONT)
    assert_erased(cluster)
    assert "Ask *** about this" in cluster.run("incidents", "show", incident)
    assert "record" in kinds(cluster, HELD)

    cluster.kill("us-1")
    restore(cluster, "us-1")
    cluster.start_node("us-1")
    assert_erased(cluster)

    audit = cluster.run("audit")
    assert all(text in audit for text in ["erase the data of", "export the data of", "place a legal hold"]), audit
    assert ERASED not in audit and HELD not in audit
    cluster.run("audit", "verify", "--file", data(cluster, "eu-1/audit.jsonl"))

    saved = cluster.write("erasures.json", cluster.run("privacy", "list", "--output", "json"))
    assert "zq" not in saved.read_text()
    for name in NODES:
        cluster.kill(name)
        restore(cluster, name)
    for name in NODES:
        cluster.start_node(name)
    cluster.settle("--all")
    assert kinds(cluster, ERASED)
    cluster.run("privacy", "apply", saved)
    assert_erased(cluster)
    assert "case 17" in cluster.run("privacy", "list")

    # An old log that is sent again stays erased, but an attack in a later hour is reported.
    send(cluster, [adds_provider(NOW - 7_000, ERASED), adds_provider(NOW + 7_200, ERASED)])
    assert cluster.finding(ERASED)["first_seen"] == max(it["first_seen"] for it in findings(cluster, 0))
    assert len(cluster.call("GET", f"/api/v1/findings?entity={ERASED}")["threats"]) == 1
    cluster.run("privacy", "release", HELD)
    cluster.run("privacy", "erase", HELD, "--yes")
    assert export(cluster, HELD) == []


def limits_roles(cluster):
    keys = {role: cluster.run("access", "key", role, "--role", role).split()[0] for role in ("viewer", "analyst")}
    assert "cannot be limited" in cluster.try_run("privacy", "pseudonyms", "admin").stderr
    for role in keys:
        cluster.run("privacy", "pseudonyms", role)
    listing = "/api/v1/pseudonyms/incidents"
    until("the limit", lambda: cluster.request("GET", "/api/v1/findings", key=keys["analyst"])[0] == 403)
    incidents = cluster.call("GET", listing, key=keys["viewer"])
    assert incidents == cluster.call("GET", listing, key=keys["analyst"]) and len(incidents) >= 3

    finding = cluster.finding(OTHER)["id"]
    paths = [*cluster.call("GET", "/openapi.json")["paths"], "/", "/threats", "/incidents", "/live", "/search?q=zq"]
    for path in paths:
        path = path.replace("{id}", finding).replace("{name}", OTHER)
        for method in ("GET", "POST"):
            status, _, body = cluster.request(method, path, {} if method == "POST" else None, key=keys["analyst"])
            text = str(body).replace(path, "")
            assert not any(name in text for name in ("zq.", "203.0.113", "gate1", finding[:8])), (method, path, status)

    names = set()
    for pseudonym in {it["entity"] for incident in incidents for it in [incident, *incident["findings"]]}:
        path, reason = f"/api/v1/pseudonyms/{pseudonym}/reveal", {"reason": "ticket 42"}
        assert cluster.request("POST", path, reason, key=keys["viewer"])[0] == 403
        names.add(cluster.call("POST", path, reason, key=keys["analyst"])["name"])
    assert OTHER in names, names
    cluster.call("GET", "/api/threat/export?format=csv")
    audit = cluster.run("audit")
    assert f"analyst revealed the name of {pseudonym} (reason: ticket 42)" in audit and "exported findings" in audit, audit

    cluster.run("ca", "issue", "eve", "--operator", "--role", "viewer", "--folder", "watchfire-cluster")
    operator = cluster.write("watchfire-cluster/eve.toml", data(cluster, "operator.toml").read_text().replace("operator.", "eve."))
    assert "limited to pseudonyms" in cluster.try_run("findings", "list", "--cluster", operator).stderr
    cluster.run("privacy", "pseudonyms", "viewer", "--off")
    assert OTHER in cluster.run("findings", "list", "--cluster", operator)


def refuses_risky_requests(cluster):
    send(cluster, [f"Jan  5 10:00:00 gate3 sshd[7]: Connection closed by 10.2.0.{n % 200} port {n}" for n in range(1_500)])
    until("the records are archived", lambda: "common word" in cluster.try_run("privacy", "erase", "jan").stderr)
    assert "common word" in cluster.try_run("privacy", "erase", "jan", "--yes").stderr
    send(cluster, [adds_provider(NOW - 600 + n, f"zq.many@d{n}.example") for n in range(500)])
    until("the warning", lambda: "many spellings" in cluster.try_run("privacy", "erase", "zq.many").stderr)
    for name in NODES[1:]:
        cluster.kill(name)
    result = cluster.try_run("privacy", "export", OTHER)
    assert (result.returncode, result.stdout) == (1, ""), "an export that cannot be audited must fail"


def run(cluster):
    hook = Service()
    cluster.start("[archive]\nseal_secs = 3\n[retention]\narchive_days = 90\n")
    assert "90 days after arrival" in cluster.run("privacy", "retention")
    cluster.run("notify", "add", "hook", "webhook", hook.url, "--internal")
    erases(cluster, plant(cluster, hook))
    limits_roles(cluster)
    refuses_risky_requests(cluster)
