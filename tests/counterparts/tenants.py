"""Tenants on three nodes: equal addresses, roles, quotas, branding, host access, restarts and removal."""

import io
import json
import os
import re
import shutil
import socket
import struct
import time
import zlib

import pypdf
from encryption import data
from harness import HERE, NODES, Service, cleared, until
from records import flow, guesses, send, sweep
from tenant_isolation import Tenant

AT = int(time.time()) // 3_600 * 3_600 - 7_200
# Both have the same addresses and accounts. Only together would the last guesses raise a finding.
LOGS = {
    "acme": [*guesses(AT, "gate1", "root", "10.0.0.7"), *sweep(AT, "10.0.0.5", "10.0.1"),
             *guesses(AT + 100, "gate1", "ann", "10.0.0.9", 12)],
    "globex": [*guesses(AT, "gate1", "root", "10.0.0.7", 25), *sweep(AT, "10.0.0.6", "10.0.1"),
               *guesses(AT + 110, "gate1", "ann", "10.0.0.9", 12)],
}


def png():
    def chunk(kind, body):
        return struct.pack(">I", len(body)) + kind + body + struct.pack(">I", zlib.crc32(kind + body))

    header = chunk(b"IHDR", struct.pack(">IIBBBBB", 1, 1, 8, 6, 0, 0, 0))
    return b"\x89PNG\r\n\x1a\n" + header + chunk(b"IDAT", zlib.compress(b"\0\x0a\x7d\x55\xff")) + chunk(b"IEND", b"")


def summary(incidents):
    return sorted((it["entity"], it["class"], it["count"], it["severity"], it["findings"]) for it in incidents)


def alone(cluster, lines):
    file = cluster.write("alone.log", "\n".join(lines) + "\n")
    return summary(json.loads(cluster.run("detect", "--no-state", "--output=json", file))["incidents"])


def check_equal_addresses(cluster, tenants):
    expected = {name: alone(cluster, lines) for name, lines in LOGS.items()}
    assert "10.0.0.9" in str(alone(cluster, sorted(LOGS["acme"] + LOGS["globex"]))) and "10.0.0.9" not in str(expected)
    for name, tenant in tenants.items():
        tenant.settle()
        for node in range(3):
            assert summary(tenant.call("GET", "/api/v1/incidents", node=node)) == expected[name]
    cluster.settle()
    assert cluster.call("GET", "/api/v1/incidents") == []


def sign_in(cluster, link):
    prefix, secret = link.split()[0].removeprefix(cluster.url()).split("/sign-in#")
    response = until("the link", lambda: (it := cluster.request("POST", f"{prefix}/api/v1/sessions", {"link": secret}, key=""))[0] == 201 and it)
    headers = {"Cookie": response[1]["set-cookie"].split(";")[0]}
    return lambda method, path, body=None, **more: cluster.request(method, path, body, headers | more, key="")


def check_roles(cluster, tenants):
    ann = sign_in(cluster, cluster.run("access", "invite", "ann", "--role", "viewer"))
    bo = sign_in(cluster, tenants["acme"].run("access", "invite", "bo", "--role", "admin"))
    assert ann("GET", "/t/acme/api/v1/me")[0] == 401 and ann("GET", "/api/v1/tenants")[2] == []
    cluster.run("tenants", "grant", "ann", "--role", "analyst", "acme")
    cluster.run("tenants", "grant", "ann", "--role", "viewer", "globex")
    queue = until("both tenants", lambda: len({it["tenant"] for it in ann("GET", "/api/v1/queue")[2]}) == 2
                  and ann("GET", "/api/v1/queue")[2])
    for tenant, expected in [("acme", 200), ("globex", 403)]:
        incident = next(it["incident"]["id"] for it in queue if it["tenant"] == tenant)
        assert ann("PATCH", f"/t/{tenant}/api/v1/incidents/{incident}", {"assignee": "ann@provider"})[0] == expected
    # The console's links have no prefix, and stay in the tenant of their page.
    pages = [ann("GET", "/incidents", Referer=f"{cluster.url()}{prefix}/")[2] for prefix in ["/t/acme", "/t/globex", ""]]
    assert [(b"10.0.0.5" in it, b"10.0.0.6" in it) for it in pages] == [(True, False), (False, True), (False, False)]
    assert "ann@provider" in tenants["acme"].run("audit")
    assert [bo("GET", f"{prefix}/api/v1/me")[0] for prefix in ["", "/t/globex", "/t/default"]] == [200, 401, 401]
    assert {it["tenant"] for it in bo("GET", "/api/v1/queue")[2]} == {"acme"}
    assert [it["name"] for it in bo("GET", "/api/v1/tenants")[2]] == ["acme"]
    assert bo("POST", "/api/v1/links", {"name": "ann@provider", "role": "admin"})[0] == 409
    cluster.run("tenants", "revoke", "ann", "acme")
    cluster.settle()
    assert ann("GET", "/t/acme/api/v1/me")[0] == 401


def check_certificates(cluster, acme):
    template = data(cluster, "operator.toml").read_text()
    for name, options in [("bound", ["--tenant", "acme"]), ("analyst", ["--role", "analyst"])]:
        cluster.run("ca", "issue", name, "--operator", "--folder", "watchfire-cluster", *options)
        data(cluster, f"{name}.toml").write_text(template.replace('"operator.', f'"{name}.'))
    bound, analyst = (["--cluster", data(cluster, f"{name}.toml")] for name in ["bound", "analyst"])
    cluster.run("send", cluster.write("sent.json", json.dumps(cleared("by-certificate")) + "\n"), *bound)
    acme.finding("by-certificate")
    for command, expected in [
        (["--tenant", "globex", "findings", "list", *bound], "only for tenant acme"),
        (["--tenant", "acme", "findings", "list", *analyst], "cannot enter other tenants"),
        (["cluster", "demote", "us-1", *bound], "only the provider"),
        (["tenants", "set", "acme", "--host-access", "true", *bound], "only the provider"),
        (["vault", "enable", *bound], "only the provider"),
        (["--tenant", "nobody", "findings", "list"], "tenant nobody not found"),
        (["--tenant", "acme", "findings", "list", "--state"], "only to commands on a cluster"),
    ]:
        assert expected in (result := cluster.try_run(*command)).stderr and result.returncode, result
    cluster.run("cluster", "bar", "bound", "--operator")
    cluster.run("findings", "list", *bound)
    cluster.run("cluster", "bar", "acme/bound", "--operator")
    until("the revocation", lambda: "deny list" in cluster.try_run("findings", "list", *bound).stderr)


def check_host_access(cluster, acme):
    hook = Service()
    add = ["notify", "add", "hook", "webhook", hook.url + "/acme", "--internal"]
    assert "--host-access" in acme.try_run(*add).stderr
    marker = cluster.dir / "ran"
    firewall = f'[site.actuators.edge]\ntype = "nftables"\nprogram = ["touch", "{marker}", "--"]\n'
    acme.run("respond", "setup", "--allow-incomplete", cluster.write("response.toml", firewall + '[site.categories]\nfirewall = ["edge"]\n'))
    acme.run("playbook", "publish", HERE / "../../content/playbooks/block-address.json")
    acme.run("playbook", "activate", "block address", 1)
    send(acme, guesses(AT, "gate2", "root", "198.51.100.7"))
    acme.try_run("respond", "run", "block address", "--finding", acme.finding("198.51.100.7")["id"])
    acme.settle()
    assert "may not run programs" in json.dumps(acme.call("GET", "/api/v1/responses"))
    assert not marker.exists()
    cluster.run("tenants", "set", "acme", "--host-access", "true")
    until("the permission", lambda: acme.try_run(*add).returncode == 0)
    return hook


def check_quotas(cluster):
    small = Tenant(cluster, "small")
    cluster.run("tenants", "set", "small", "--records-per-second", 100, "--searches-per-hour", 2)
    lines = [flow(AT + n / 100, "10.0.0.5", "10.0.0.6", 443) for n in range(1_500)]
    # The 500 records beyond the burst take five seconds. A slow machine only makes that longer.
    start = time.monotonic()
    send(small, lines)
    send(small, [json.dumps(cleared("late"))])
    assert time.monotonic() - start > 4
    small.finding("late")
    assert "quota of 100 records per second" in small.try_run("cluster", "status").stdout
    answers = [small.request("POST", "/api/v1/search", {"query": "late"}) for _ in range(3)]
    assert [it[0] for it in answers[:2]] == [200, 200] and "quota of 2 searches" in answers[2][2]["detail"], answers

    table = cluster.write("large.csv", "host,owner\n" + "".join(f"host-{n},{'x' * 120}\n" for n in range(270_000)))
    assert "exceeds 33554432 bytes" in (result := small.try_run("context", "add", "large", table)).stderr, result

    def listed():
        return next(it for it in json.loads(cluster.run("tenants", "list", "--output", "json"))["tenants"] if it["name"] == "small")

    assert listed()["total"] == {"records": 1_501, "searches": 2}
    until("a segment", lambda: list(data(cluster, "eu-1").glob("tenants/small/archive/*.parquet")))
    assert listed()["usage"]["archive_bytes"] > 1_000
    cluster.run("tenants", "set", "small", "--archive-gb", "0.000001")
    until("the deletion", lambda: listed()["usage"]["archive_bytes"] <= 1_000)
    return listed


def check_brand(cluster, acme):
    (cluster.dir / "logo.png").write_bytes(png())
    assert "not a valid PNG" in cluster.try_run("tenants", "set", "acme", "--logo", cluster.write("logo.svg", "<svg/>")).stderr
    cluster.run("tenants", "set", "acme", "--title", "Acme <Corp>", "--colour", "#0a7d55", "--logo", "logo.png")
    until("the title", lambda: b"Acme &lt;Corp&gt;" in cluster.request("GET", "/t/acme/sign-in", key="")[2])
    assert cluster.call("GET", "/t/acme/logo.png", key="") == png()
    logo = re.search(r'/t/acme/logo\.png\?\w+', cluster.call("GET", "/t/acme/sign-in", key="").decode())[0]
    for path, is_public in [(logo, True), ("/t/acme/logo.png", False), ("/t/acme/logo.png?1", False)]:
        assert cluster.request("GET", path, key="")[1]["cache-control"].startswith("public") == is_public, path
    assert b"#0a7d55" in cluster.call("GET", "/t/acme/brand.css", key="")
    for path in ["/api/v1/report?format=pdf", "/api/threat/export?format=pdf"]:
        page = pypdf.PdfReader(io.BytesIO(acme.call("GET", path))).pages[0]
        assert "Acme <Corp>" in page.extract_text()
        assert page["/Resources"]["/XObject"]["/Logo"].get_data() == b"\x0a\x7d\x55"
    assert b"Acme" not in cluster.call("GET", "/")


def check_restart(cluster, acme, hook):
    """Rotates the master key, drops the old one, and restarts all nodes, one of them from a backup."""
    cluster.run("vault", "enable")
    for name in NODES:
        cluster.run("vault", "keygen", "--add", data(cluster, f"{name}.vault-key"))
    cluster.run("vault", "rotate")
    before = summary(acme.call("GET", "/api/v1/incidents"))
    for name in NODES:
        cluster.kill(name)
        file = data(cluster, f"{name}.vault-key")
        file.write_text(next(line for line in file.read_text().splitlines() if not line.startswith("#")) + "\n")
        if name == "ap-1":
            config = ["--config", data(cluster, "ap-1.toml")]
            cluster.run("backup", "create", *config, "--out", "backup")
            shutil.rmtree(data(cluster, name))
            cluster.run("backup", "restore", *config, "--from", "backup")
            assert data(cluster, "ap-1/tenants/acme").is_dir()
        cluster.start_node(name)
    until("the incidents", lambda: summary(acme.call("GET", "/api/v1/incidents")) == before)
    assert not [it for it in cluster.dir.glob("watchfire-cluster/*/tenants/**/*") if it.is_file() and b"gate1" in it.read_bytes()]
    cluster.attack("of-provider")
    acme.call("POST", "/api/v1/logs", cleared("of-acme"))
    cluster.settle("--all")
    acme.settle()
    assert hook.bodies("of-acme")
    assert not hook.bodies("of-provider")


def check_removal(cluster, globex):
    assert "--yes" in cluster.try_run("tenants", "remove", "globex").stderr
    globex.run("privacy", "hold", "someone", "--reason", "a case")
    assert "legal holds" in cluster.try_run("tenants", "remove", "globex", "--yes").stderr
    globex.run("privacy", "release", "someone")
    cluster.run("tenants", "remove", "globex", "--yes")
    until("the deletion", lambda: not list(cluster.dir.glob("watchfire-cluster/*/tenants/globex")))
    assert globex.request("GET", "/api/v1/me")[0] == 401
    assert "cannot be reused" in cluster.try_run("tenants", "add", "globex").stderr

    def open_files():
        descriptors = f"/proc/{cluster.nodes['eu-1'].pid}/fd"
        return [os.readlink(f"{descriptors}/{it}") for it in os.listdir(descriptors)]

    until("the files are closed", lambda: "globex" not in str(open_files()), timeout=20)


def run(cluster):
    port = cluster.spare_ports[0]
    listener = f'[[tenants.acme.syslog]]\nlisten = "127.0.0.1:{port}"\n'
    cluster.start(lambda name: "[archive]\nseal_secs = 2\n" + listener * (name == "us-1"))
    cluster.wait_for_warning("[tenants.acme] are closed")
    tenants = {name: Tenant(cluster, name) for name in LOGS}
    acme = tenants["acme"]
    for name, tenant in tenants.items():
        send(tenant, LOGS[name])
    check_equal_addresses(cluster, tenants)
    check_roles(cluster, tenants)
    with socket.create_connection(("127.0.0.1", port)) as sender:
        sender.sendall("".join(f"<38>{line}\n" for line in guesses(AT, "gate3", "root", "203.0.113.3")).encode())
    acme.finding("203.0.113.3")
    check_certificates(cluster, acme)
    hook = check_host_access(cluster, acme)
    listed = check_quotas(cluster)
    check_brand(cluster, acme)
    until("the stored usage", lambda: '"searches":2' in data(cluster, "eu-1/tenants/small/usage.json").read_text())
    check_restart(cluster, acme, hook)
    assert listed()["total"] == {"records": 1_501, "searches": 2}
    check_removal(cluster, tenants["globex"])
