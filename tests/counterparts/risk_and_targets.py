"""Escalations, risk, CAEP events, searches as filters, response targets and the manager's report."""

import io
import json
import os
import subprocess
import time

import jwt
import pypdf
from harness import Service, cleared, until
from records import flow, guesses, process, send, ssh, sweep, utc

NOW = int(time.time())
RISK_EVENT = "https://schemas.openid.net/secevent/caep/event-type/risk-level-change"

SLOW_INTRUSION = [
    "powershell.exe -ExecutionPolicy Bypass -File report.ps1",
    "whoami.exe",
    "schtasks.exe /create /tn Report /tr report.exe /sc daily",
    "winrs.exe -r:fs1 hostname",
]

CHAIN = """
title: Trust discovery
name: trusts
logsource: {product: watchfire, service: findings}
detection: {selection: {technique|startswith: T1482}, condition: selection}
---
title: Any credential theft
name: theft
logsource: {product: watchfire, service: findings}
detection: {selection: {class: credential_theft}, condition: selection}
---
title: One account explores and steals
level: critical
correlation: {type: temporal, rules: [trusts, theft], group-by: [%s], timespan: 2h}
"""


def incident(cluster, search, is_wanted, node=2):
    def poll():
        return [it for it in cluster.call("GET", f"/api/v1/incidents?q={search}", node=node) if is_wanted(it)]
    return until(f"an incident with {search}", poll)[0]


def is_escalated(text):
    return lambda it: any(text in reason for reason in it["escalations"])


def risk(cluster, name, node=0):
    return cluster.call("GET", f"/api/v1/entities/{name}/risk?history=true&at={utc(NOW + 600)}", node=node)


def levels(cluster, receiver, subject):
    """Verifies the receiver's tokens, and returns the levels that it was sent for a subject."""
    keys, events = jwt.PyJWKSet.from_dict(cluster.call("GET", "/api/v1/jwks", key="")), {}
    for _, headers, token in receiver.requests:
        header = jwt.get_unverified_header(token)
        assert (header["typ"], headers["content-type"]) == ("secevent+jwt", "application/secevent+jwt")
        claims = jwt.decode(token, keys[header["kid"]], ["RS256"], audience="gateway", issuer="https://soc.example")
        assert not {"sub", "exp"} & claims.keys()
        if claims["sub_id"].get("id") == subject:
            events[claims["jti"]] = claims["events"][RISK_EVENT]["current_level"]
    return list(events.values())


def check_chain_across_sites(cluster, receiver, chat):
    at = NOW - 900
    gate, attacker = "10.9.0.5", "203.0.113.9"
    send(cluster, guesses(at, gate, "ann", attacker) + [ssh(at + 41, gate, "Accepted", "ann", attacker)])
    send(cluster, [flow(at - 7200, gate, "10.9.0.1", 443)], node=1)
    send(cluster, [flow(at + 300 + 5 * n, gate, f"10.9.1.{n}", 22) for n in range(1, 21)], node=1)
    cluster.settle()
    chain = incident(cluster, "class:lateral", is_escalated("Attack chain"))
    assert chain["severity"] == "Critical" and "203.0.113.9" in [it["name"] for it in chain["actors"]], chain
    assert b"Attack chain" in cluster.call("GET", f"/incidents/{chain['id']}")
    assert risk(cluster, "ANN", 0) == risk(cluster, "ann", 1) == risk(cluster, "ann", 2)
    scored = risk(cluster, "ann")
    assert scored["level"] == "high" and scored["history"][-1] == scored["score"] and scored["history"][0] == 0
    assert risk(cluster, "nobody")["score"] == 0 and "ann" in cluster.run("risk")
    assert scored["parts"][0]["title"].encode() in cluster.call("GET", "/risk?account=ann")
    until("the risk rises", lambda: levels(cluster, receiver, "ann")[-1:] == ["HIGH"])
    until("people get the reason", lambda: chat.bodies("Attack chain"))
    for it in cluster.call("GET", "/api/v1/incidents?q=user:ann"):
        cluster.call("PATCH", f"/api/v1/incidents/{it['id']}", {"status": "closed", "reason": "true_positive"})
    until("the risk falls", lambda: levels(cluster, receiver, "ann")[-1] == "LOW")


def check_cascade(cluster):
    send(cluster, guesses(NOW - 800, "10.20.5.5", "root", "203.0.113.77"))
    send(cluster, sweep(NOW - 500, "10.20.5.5", "10.20.6", 8443), node=1)
    raised = incident(cluster, "entity:10.20.5.5", is_escalated("203.0.113.77"))
    cause = incident(cluster, "entity:203.0.113.77", bool, node=0)
    cluster.call("PATCH", f"/api/v1/incidents/{cause['id']}", {"status": "closed", "reason": "false_positive"})
    lowered = incident(cluster, "entity:10.20.5.5", lambda it: not it["escalations"])
    assert lowered["severity_id"] == raised["severity_id"] - 1


def check_slow_intrusion(cluster, chat):
    for day, command in enumerate(SLOW_INTRUSION):
        cluster.settle()
        assert day < 3 or not chat.bodies("ws042")
        send(cluster, [process(NOW - (5 - day) * 86400, "ws042", "bob", command)], node=day % 2)
    slow = incident(cluster, "host:ws042", is_escalated("weak signals of 4 tactics"))
    own = cluster.call("GET", "/api/v1/findings?entity=ws042", node=2)["threats"]
    assert slow["severity"] == "Medium" and {it["severity"] for it in own} == {"low"}, own
    until("people are notified", lambda: chat.bodies("weak signals"))
    cluster.call("PATCH", f"/api/v1/incidents/{slow['id']}", {"status": "closed", "reason": "false_positive"})
    until("they are notified of its closing", lambda: chat.bodies("Closed: Host ws042"))


def check_model_score(cluster):
    """After a quiet day, one host uploads a little less than the models would report."""
    start, lines = 1767571200, []
    for minute in range(36 * 60):
        at = start + minute * 60
        lines += [flow(at, f"10.0.0.{n}", "10.0.1.1", 443, sent=900) for n in range(1, 31) if (n + minute) % 15 == 0]
        if minute == 34 * 60:
            lines.append(flow(at, "10.0.0.7", "45.9.0.1", 443, sent=20_000_000))
    send(cluster, lines)
    path = f"/api/v1/entities/10.0.0.7/risk?at={utc(at)}"
    for node in range(3):
        [part] = until("the score replicates", lambda node=node: cluster.call("GET", path, node=node)["parts"])
        assert (part["finding"], part["title"]) == (None, "Possible data exfiltration") and 0 < part["points"] < 5


def check_added_chain(cluster):
    refused = cluster.try_run("rules", "add", cluster.write("wrong.yml", CHAIN % "color"))
    assert "`group-by` needs one of" in refused.stdout + refused.stderr
    cluster.run("rules", "add", cluster.write("chain.yml", CHAIN % "account"))
    send(cluster, [process(NOW - 700, "ws050", "eve", "reg.exe save HKLM\\SAM sam.hiv")])
    send(cluster, [process(NOW - 600, "ws051", "eve", "nltest.exe /domain_trusts")], node=1)
    assert incident(cluster, "user:eve", is_escalated("explores and steals"))["actor_count"] == 2


def check_countries(cluster):
    def sign_in(days_ago, user, country):
        return json.dumps({
            "createdDateTime": utc(NOW - days_ago * 86400 - 60), "userPrincipalName": f"{user}@example.com",
            "appDisplayName": "Mail", "appId": "1", "ipAddress": "198.51.100.7", "status": {"errorCode": 0},
            "location": {"countryOrRegion": country}, "isInteractive": True, "conditionalAccessStatus": "success",
        })

    search, hook = "country:(BR OR CL) NOT user:kim*", Service()
    assert "not closed" in cluster.try_run("notify", "add", "geo", "file", "--query", "(a").stderr
    cluster.run("notify", "add", "geo", "webhook", hook.url, "--internal", "--query", search)
    tail = cluster.spawn(os.environ["WATCHFIRE"], "tail", "--url", cluster.url(2), "--query", search, "--count", 1,
                         stdout=subprocess.PIPE, env=cluster.env | {"WATCHFIRE_API_KEY": cluster.key})
    until("the stream is open", lambda: b"watchfire_api_streams 1" in cluster.call("GET", "/metrics", node=2))
    send(cluster, [sign_in(days, user, "SE") for days in (4, 3, 2) for user in ("kim", "lee", "max")])
    send(cluster, [sign_in(0, "kim", "BR"), sign_in(0, "max", "NO"), sign_in(0, "new", "CL")])
    cluster.finding("max@", node=2)
    send(cluster, [sign_in(0, "lee", "BR")], node=1)
    assert b"lee@example.com" in tail.communicate(timeout=90)[0]
    until("the channel gets the match", lambda: hook.bodies("First logon from a country"))
    assert hook.bodies("lee@") == hook.bodies("")
    until("the countries", lambda: [(it["country"], it["findings"]) for it in report(cluster)["countries"]]
          == [("BR", 2), ("NO", 1)])


def report(cluster):
    return cluster.call("GET", "/api/v1/report", node=1)


def acknowledgements(hook, incident):
    return [it for it in hook.bodies(incident["id"]) if '"acknowledge"' in it]


def check_response_targets(cluster, hook):
    chat = Service()
    cluster.run("notify", "add", "managers", "slack", chat.url, "--internal")
    # A tool that silences the host's security agent is a High finding.
    cluster.call("POST", "/api/v1/logs", {
        **cleared("late1"), "EventID": 5447, "SourceName": "Microsoft-Windows-Security-Auditing",
        "FilterName": "Custom Outbound Filter"})
    late = incident(cluster, "host:late1", bool, node=0)
    warning = json.loads(until("a warning", lambda: acknowledgements(hook, late))[0])
    assert (warning["type"], warning["data"]["milestone"]) == ("response_target.at_risk", "acknowledge")
    until("people are warned", lambda: chat.bodies(f"Target to acknowledge {late['id']}"))
    until("it is overdue", lambda: b'overdue{milestone="acknowledge"} 0' not in cluster.call("GET", "/metrics"))
    cluster.call("PATCH", f"/api/v1/incidents/{late['id']}", {"status": "in-progress"})
    until("the warning ends", lambda: "response_target.ended" in acknowledgements(hook, late)[-1])
    for is_contained, event in ((False, "at_risk"), (True, "ended"), (False, "at_risk")):
        cluster.call("PATCH", f"/api/v1/incidents/{late['id']}", {"contained": is_contained})
        until(f"containment is {event}", lambda event=event: any(
            event in it for it in [it for it in hook.bodies(late["id"]) if '"contain"' in it][-1:]))
    until("the time is measured", lambda: [
        it for it in report(cluster)["response_times"]
        if (it["severity"], it["target_secs"]) == ("high", 12) and it["missed"] and (it["p90_secs"] or 0) >= 9])
    pdf = pypdf.PdfReader(io.BytesIO(cluster.call("GET", "/api/v1/report?format=pdf&days=92")), strict=True)
    text, page = "".join(it.extract_text() for it in pdf.pages), cluster.call("GET", "/summary").decode()
    for part in ("acknowledge high (MTTA)", "Previous period", "Noisy rules", "BR", "Active sources"):
        assert part in text and part in page, part
    worst = cluster.call("GET", "/api/v1/incidents")[0]
    assert text.index("open incident") < text.index(worst["id"]) < text.index("Response times"), text


def run(cluster):
    cluster.start("\n[response_targets.high]\nacknowledge_minutes = 0.2\ncontain_minutes = 0.4\n")
    receiver, hook, chat = Service(lambda *_: (202, {})), Service(), Service()
    subprocess.run(["openssl", "genrsa", "-out", "caep.key", "2048"], cwd=cluster.dir, check=True, capture_output=True)
    caep = ["notify", "add", "idp", "caep", receiver.url, "--internal", "--issuer", "https://soc.example",
            "--audience", "gateway", "--key"]
    assert "openssl genrsa" in cluster.try_run(*caep, "secret").stderr
    cluster.run(*caep, "@caep.key")
    cluster.run("notify", "test", "idp")
    cluster.run("notify", "add", "chat", "slack", chat.url, "--internal")
    cluster.run("notify", "add", "targets", "webhook", hook.url, "--internal", "--event", "response_target.*")
    check_model_score(cluster)
    check_slow_intrusion(cluster, chat)
    check_chain_across_sites(cluster, receiver, chat)
    check_cascade(cluster)
    check_added_chain(cluster)
    check_countries(cluster)
    check_response_targets(cluster, hook)
