"""Creates packs, serves them from a static index, and installs them on three nodes and locally."""

import functools
import http.server
import io
import json
import ssl
import subprocess
import tarfile
import threading

from harness import require, until

PARSER = r"""
name: shop
description: Actions of the shop.
logsource: {product: shop, service: app}
reader: regex
contains: ['[admin]']
patterns: ['^(?<stamp>\S+ \S+) \[admin\] (?<account>\S+) from (?<client>\S+): (?<text>.*)']
map: {time: stamp, user: account, src_ip: client}
tests:
  - record: '2026-01-05 08:02:40 [admin] ann from 203.0.113.9: export customers'
    expect: {user: ann}
"""
RULE = """
title: Shop data left
level: high
logsource: {product: shop, service: app}
detection: {selection: {text|startswith: VERB}, condition: selection}
"""
CASES = """
- rule: Shop data left
  fires: ['2026-01-05 08:02:40 [admin] ann from 203.0.113.9: VERB customers']
  quiet: ['2026-01-05 08:02:40 [admin] ann from 203.0.113.9: list customers']
"""


def line(address, verb):
    return f"2026-01-05 08:02:40 [admin] ann from {address}: {verb} customers\n"


def create(cluster, version, verb="export", files=None, key="publisher.key", out="site", name="shop"):
    source = cluster.dir / "sources" / f"{name}-{version}-{len(list(cluster.dir.glob('sources/*')))}"
    manifest = f'name = "{name}"\nversion = "{version}"\ndescription = "Exports of customer data"\nlicense = "MIT"\n'
    content = {
        "pack.toml": manifest, "parsers/shop.yml": PARSER, "rules/data.yml": RULE.replace("VERB", verb),
        "rules/data.cases.yml": CASES.replace("VERB", verb), ".git/config": "",
        "playbooks/block.json": cluster.run("playbook", "sample", "block-address"),
    }
    for path, text in (content | (files or {})).items():
        (source / path).parent.mkdir(parents=True, exist_ok=True)
        (source / path).write_text(text)
    return cluster.try_run("packs", "create", source, "--key", key, "--out", out)


def refused(result, reason):
    assert result.returncode == 1 and reason in result.stderr, result


def tamper(cluster, path):
    with tarfile.open(path) as old, tarfile.open(cluster.dir / "tampered.tar.gz", "w:gz") as new:
        for member in old:
            new.addfile(member, io.BytesIO(old.extractfile(member).read().replace(b"level: high", b"level: low ")))
    return "tampered.tar.gz"


def serve(cluster, directory):
    require("openssl")
    command = ("openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=index -out index.pem -keyout index.key "
               "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE")
    subprocess.run(command.split(), cwd=cluster.dir, check=True, capture_output=True)
    cluster.env["SSL_CERT_FILE"] = str(cluster.dir / "index.pem")
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    tls.load_cert_chain(cluster.dir / "index.pem", cluster.dir / "index.key")
    handler = functools.partial(http.server.SimpleHTTPRequestHandler, directory=cluster.dir / directory)
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    server.socket = tls.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    return f"https://127.0.0.1:{server.server_port}"


def versions(cluster, *backend):
    return [it["version"] for it in json.loads(cluster.run("packs", "list", "--output", "json", *backend))["packs"]]


def refuses_bad_content(cluster):
    shell = json.loads(cluster.run("playbook", "sample", "block-address"))
    for step in shell["workflow"].values():
        if "commands" in step:
            step["commands"] = [{"type": "bash", "command": "true"}]
    for files, reason in [
        ({"rules/data.cases.yml": CASES.replace("VERB", "print")}, "Shop data left: fires 1: did not fire"),
        ({"parsers/shop.yml": PARSER.replace("user: ann", "user: bob")}, "shop, test 1"),
        ({"rules/broken.yml": "title: Broken\ndetection: {condition: nothing}"}, "rules/broken.yml"),
        ({"playbooks/block.json": json.dumps(shell)}, "cannot have bash commands"),
        ({"install.sh": "true"}, "install.sh cannot be part of a pack"),
    ]:
        refused(create(cluster, "0.1.0", files=files), reason)
    assert not (cluster.dir / "site").exists()


def works_locally(cluster, pack, signer):
    state = ["--state", "local"]
    # This parser takes the record of the pack's test case, which therefore fails only here.
    rival = PARSER.replace("name: shop", "name: audit").replace("product: shop", "product: audit").replace("ann", "bob")
    cluster.run("parsers", "add", cluster.write("rival.yml", rival), *state)
    refused(cluster.try_run("packs", "add", pack, "--signer", signer, *state), "test failed")
    assert versions(cluster, *state) == [] and "pack:shop" not in cluster.run("rules", "list", *state)
    cluster.run("parsers", "remove", "audit", *state)
    assert "playbooks need a cluster" in cluster.run("packs", "add", pack, "--signer", signer, *state)
    assert "Shop data left" in cluster.try_run("detect", cluster.write("shop.log", line("203.0.113.9", "export")), *state).stdout
    # A parser that the user has replaced is theirs.
    cluster.run("parsers", "add", cluster.write("own.yml", PARSER + "# mine\n"), *state)
    refused(cluster.try_run("packs", "update", *state), "a parser named shop has already been added")
    cluster.run("packs", "remove", "shop", *state)
    assert "# mine" in cluster.run("parsers", "show", "shop", *state)


def run(cluster):
    for key in ("publisher.key", "other.key"):
        cluster.run("vault", "keygen", key)
    refuses_bad_content(cluster)
    created = create(cluster, "1.0.0")
    assert "1 parser, 1 rule and 1 playbook; 3 tests passed" in created.stdout, created
    signer, pack = created.stdout.split()[-1], cluster.dir / "site/shop-1.0.0.tar.gz"
    works_locally(cluster, pack, signer)

    index = ["--index", serve(cluster, "site")]
    refused(cluster.try_run("packs", "search", "--index", index[1].replace("https", "http")), "only https URLs")
    assert "shop 1.0.0" in cluster.run("packs", "search", "Customer", *index)
    assert "no pack matches" in cluster.run("packs", "search", "firewall", *index)

    cluster.start()
    refused(cluster.try_run("packs", "add", "shop", *index), f"signed by {signer}; if its publisher confirms")
    refused(cluster.try_run("packs", "add", pack, "--signer", "0" * 64), "not by 0000")
    refused(cluster.try_run("packs", "add", tamper(cluster, pack), "--signer", signer), "changed after it was signed")
    assert versions(cluster) == []
    assert "playbook activate 'block address' 1" in cluster.run("packs", "add", "shop", *index, "--signer", signer)
    assert "active" not in cluster.run("playbook", "list")
    for node in range(3):
        cluster.call("POST", "/api/v1/logs", line(f"203.0.113.{node + 1}", "export").encode(), node=node)
        assert "Shop data left" in json.dumps(cluster.finding(f"203.0.113.{node + 1}"))

    create(cluster, "1.1.0", "dump")
    assert "replaced shop 1.0.0 with 1.1.0" in cluster.run("packs", "update")
    cluster.call("POST", "/api/v1/logs", (line("203.0.113.4", "export") + line("203.0.113.5", "dump")).encode(), node=1)
    cluster.finding("203.0.113.5")
    assert cluster.call("GET", "/api/v1/findings?entity=203.0.113.4")["threats"] == []

    # An attacker who controls the index can neither forge an update nor roll one back.
    create(cluster, "2.0.0", key="other.key")
    refused(cluster.try_run("packs", "update"), f"not by {signer}")
    (cluster.dir / "site/shop-2.0.0.tar.gz").write_bytes(pack.read_bytes())
    refused(cluster.try_run("packs", "update"), "lists shop 2.0.0, but its file contains shop 1.0.0")
    (cluster.dir / "site/index.json").unlink()
    create(cluster, "1.0.0")
    refused(cluster.try_run("packs", "update"), "shop 1.1.0 is installed, but its origin now has shop 1.0.0")
    assert versions(cluster) == ["1.1.0"]

    cluster.run("packs", "remove", "shop")
    assert versions(cluster) == [] and "pack:shop" not in cluster.run("rules", "list")
    refused(cluster.try_run("parsers", "show", "shop"), "no parser is named shop")
    until("the audit entry", lambda: "packs.json" in cluster.run("audit"))
