"""Evidence for audits, from the command line, the API and the console."""

import csv
import io
import json
import time

import pypdf
from encryption import RULE, data
from harness import until
from records import guesses, process, send, utc

HOUR = int(time.time()) // 3_600 * 3_600
SECTIONS = ["sources", "gaps", "retention", "encryption", "access", "access_changes", "rule_changes",
            "response_times", "incidents", "data_requests", "audit_chain"]


def report(cluster, framework, *arguments):
    result = cluster.try_run("evidence", "--controls", framework, "--out", "out", "--output", "json", *arguments)
    assert result.stdout, result.stderr
    return result.returncode, json.loads(result.stdout)


def rows(result, section):
    return next(it["rows"] for it in result["evidence"]["sections"] if it["id"] == section)


def run(cluster):
    cluster.start()
    cluster.run("vault", "enable")
    for node, hours_ago in enumerate((6, 5, 1)):
        send(cluster, guesses(HOUR - hours_ago * 3_600, "gate1", "root", "203.0.113.9"), node)
    send(cluster, [process(HOUR - 60, "pc1", "ann", "procdump.exe -ma lsass.exe out.dmp")])
    cluster.settle()
    incident = cluster.call("GET", "/api/v1/incidents?q=pc1")[0]["id"]
    cluster.run("incidents", "set", incident, "--status", "closed", "--reason", "true-positive")
    cluster.run("rules", "add", cluster.write("rule.yml", RULE), "--name", "own")
    cluster.call("POST", "/api/v1/keys", {"name": "=SUM(1)<b>", "role": "auditor"})
    cluster.run("privacy", "erase", "someone", "--yes")

    period = ["--since", utc(HOUR - 6 * 3_600)]
    until("the hourly counts", lambda: rows(report(cluster, "soc2", *period)[1], "gaps")[0][1] == "121")
    for framework, control in [("soc2", "CC8.1"), ("pci", "10.5.1"), ("gdpr", "Art. 5(1)(e)")]:
        code, result = report(cluster, framework, *period)
        assert code == 0 and [it["id"] for it in result["evidence"]["sections"]] == SECTIONS
        assert all(it["rows"] and it["controls"] for it in result["evidence"]["sections"]), result
        pdf = " ".join(" ".join(page.extract_text() for page in pypdf.PdfReader(cluster.dir / result["pdf"]).pages).split())
        table = list(csv.DictReader(io.StringIO((cluster.dir / result["csv"]).read_text())))
        assert control in pdf and "does not claim or certify compliance" in pdf and incident in pdf
        assert any(control in it["controls"] for it in table) and {it["section"] for it in table} == {"report", *SECTIONS}
        assert "'=SUM(1)<b>" in [it["value"] for it in table]
    assert rows(result, "gaps")[0][4].startswith(f"3 h from {utc(HOUR - 4 * 3_600)}"), rows(result, "gaps")
    assert [it[0] for it in rows(result, "gaps")] == ["(all sources)", "http:admin"]
    assert any("rules.json" in it[3] for it in rows(result, "rule_changes"))
    assert any("=SUM(1)" in it[3] for it in rows(result, "access_changes"))
    assert any("erase the data" in it[3] for it in rows(result, "data_requests"))
    assert [it[-1] for it in rows(result, "incidents") if it[0] == incident] == ["true_positive"]
    assert {it[2] for it in rows(result, "audit_chain")} == {"verified"}
    _, earlier = report(cluster, "pci", "--since", "2026-01-01", "--until", "2026-02-01")
    assert earlier["evidence"]["to"].startswith("2026-02-01") and not rows(earlier, "rule_changes")
    assert "must begin before its end" in cluster.try_run("evidence", "--controls", "pci", "--since", "1d", "--until", "2d").stderr

    page = cluster.call("GET", "/evidence?controls=pci").decode()
    assert "10.7.2" in page and "=SUM(1)&lt;b&gt;" in page and "<b>," not in page
    assert cluster.call("GET", "/api/v1/evidence?controls=gdpr&format=pdf", node=1).startswith(b"%PDF")
    assert "admin exported a report" in cluster.run("audit")

    cluster.kill("ap-1")
    code, result = report(cluster, "soc2")
    assert code == 5 and "ap-1 did not report its audit log" in result["evidence"]["incomplete"][0]
    file, key = data(cluster, "ap-1/audit.jsonl"), data(cluster, "ap-1.vault-key")
    file.write_text(cluster.run("vault", "decrypt", file, "--key-file", key).replace("rules.json", "other.json"))
    cluster.start_node("ap-1")
    result = until("all nodes", lambda: (it := report(cluster, "soc2"))[0] == 0 and it[1])
    assert [it[0] for it in rows(result, "audit_chain") if it[2].startswith("FAILED")] == ["ap-1"]
    assert any("rules.json" in it[3] for it in rows(result, "rule_changes"))
