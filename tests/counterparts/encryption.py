"""Encryption at rest: planted names, kills during migration, keys, backups, exports and signatures."""

import hashlib
import json
import os
import shutil
import time
from pathlib import Path

import duckdb
from harness import HERE, NODES, Service, until
from records import guesses, process, send, utc

NOW = int(time.time())
ACCOUNT, HOST, TOKEN, PASSWORD = "zq.planted", "zqhost7", "zqtoken-4711", "zqpassword-4712"
PLANTED = [ACCOUNT, HOST, TOKEN, PASSWORD, "zqowner", "zqcomment", "zqrule", "zqevil", "zqreason", "zqanalyst"]
PLAIN_FILES = ("node.json", "vault.json", "backup.json", ".lock")

RULE = """
title: zqrule
level: high
logsource: {category: process_creation, product: windows}
detection: {selection: {CommandLine|contains: zqevil}, condition: selection}
"""
RESPONSE = f"""
[site.actuators.hook]
type = "crowdsec"
url = "http://127.0.0.1:9"
machine = "watchfire"
password = "{PASSWORD}"
"""


def data(cluster, name):
    return cluster.dir / "watchfire-cluster" / name


def contents(directory):
    """Returns the content of each file. A running node may remove any of them meanwhile."""
    found = {}
    for path in Path(directory).rglob("*"):
        try:
            found[str(path.relative_to(directory))] = path.read_bytes()
        except (FileNotFoundError, IsADirectoryError):
            pass
    return found


def traces(directory, texts=PLANTED):
    return [(name, text) for name, content in contents(directory).items() for text in texts if text.encode() in content]


def assert_sealed(directory):
    assert traces(directory) == []
    # Compression would hide a name from the search above.
    plain = [name for name, it in contents(directory).items() if it and not it.startswith(b"WFSEAL")]
    assert [name for name in plain if not name.endswith(PLAIN_FILES)] == []


def status(cluster):
    return json.loads(cluster.try_run("vault", "status", "--output", "json").stdout)["nodes"]


def events(cluster):
    found = cluster.call("POST", "/api/v1/search", {"query": ACCOUNT})
    return None if found["missing"] else found["matched"]


def exercise(cluster, hook, round_):
    """Uses each feature that stores something."""
    at = NOW - 3_000 + round_ * 100
    for node in range(3):
        send(cluster, guesses(at, HOST, ACCOUNT, f"203.0.113.{round_ * 3 + node + 1}"), node)
    send(cluster, [process(at, HOST, ACCOUNT, f"zqevil.exe {round_}")])
    with open(cluster.dir / "followed.log", "a") as log:
        log.write(process(at, HOST, ACCOUNT, "whoami.exe") + "\n")
    finding = cluster.finding(f"203.0.113.{round_ * 3 + 1}")
    cluster.settle()
    incident = cluster.call("GET", f"/api/v1/incidents?q=203.0.113.{round_ * 3 + 1}")[0]
    cluster.run("incidents", "comment", incident["id"], "zqcomment")
    cluster.run("label", finding["id"], "tp")
    cluster.run("exceptions", "add", "--account", f"{ACCOUNT}{round_}", "--rule", "zqrule", "--reason", "zqreason")
    cluster.run("access", "invite", "zqanalyst", "--role", "analyst")
    cluster.run("indicators", "add", f"list{round_}", cluster.write("list.txt", "zqevil.example\n"))
    cluster.run("context", "add", f"assets{round_}", cluster.write("assets.csv", f"host,owner\n{HOST},zqowner\n"))
    # There is too little data to train on, but the samples are saved.
    cluster.try_run("learning", "run")
    cluster.settle()
    assert hook.bodies(f"203.0.113.{round_ * 3 + 1}")
    assert all(headers["authorization"] == f"Bearer {TOKEN}" for _, headers, _ in hook.requests)
    until("the archive", lambda: events(cluster) == 122 * (round_ + 1))


def migration_step(directory):
    """Returns a value that changes when the state is saved, or the rewrite of a file begins or ends."""
    steps = set()
    for root, _, names in os.walk(directory):
        for name in names:
            if name.endswith((".resealing", "redb.new", "journal.new")):
                steps.add(name)
            elif name == "vault.json" or name.startswith(("raft.", "state.", "threats.", "events.")):
                steps.add((name, os.stat(f"{root}/{name}").st_ino))
    return steps


def migrate_with_kills(cluster, least_kills, *command):
    """Kills us-1 whenever its migration takes a step that it has not been killed at before."""
    directory, killed_at = data(cluster, "us-1"), []
    state = lambda: json.loads((directory / "vault.json").read_text())
    cluster.kill("us-1")
    before = state()
    cluster.run("vault", *command, "--no-wait")
    deadline = time.monotonic() + 150
    while state() == before or not state()["is_complete"]:
        cluster.start_node("us-1")
        known = migration_step(directory)
        while state() == before or not state()["is_complete"]:
            assert cluster.nodes["us-1"].poll() is None and time.monotonic() < deadline, killed_at
            try:
                new = {it if isinstance(it, str) else f"{it[0]} replaced" for it in migration_step(directory) - known}
            except FileNotFoundError:
                continue
            # All segments are rewritten alike.
            if new := {it.lstrip("0123456789abcdef-") if it[0].isdigit() else it for it in new} - set(killed_at):
                killed_at += new
                break
            time.sleep(0.001)
        cluster.kill("us-1")
    print("killed at", killed_at)
    assert len(killed_at) >= least_kills, killed_at
    cluster.start_node("us-1")
    until("the migration", lambda: cluster.try_run("vault", "status").returncode == 0)


def snapshot(cluster):
    """Returns what us-1 must not lose."""
    findings = cluster.call("GET", "/api/v1/findings", node=1)["threats"]
    return sorted(it["id"] for it in findings), until("a complete search", lambda: events(cluster))


def refuses_other_keys(cluster):
    key, config = data(cluster, "us-1.vault-key"), data(cluster, "us-1.toml")
    digest = lambda: {name: hashlib.sha256(it).digest() for name, it in contents(data(cluster, "us-1")).items()}
    before, right = digest(), key.read_text()
    for text, message in [("ab" * 32, "is encrypted with master key"), ("short", "line 1 is not a key"), (None, "No such file")]:
        key.write_text(text) if text else key.unlink()
        for command in (["node", "--config", config], ["config", "check", config]):
            result = cluster.try_run(*command)
            output = result.stdout + result.stderr
            assert result.returncode == 1 and message in output and "Nothing was changed" in output, output
        assert digest() == before and key.exists() == bool(text)
    shutil.rmtree(data(cluster, "us-1"))
    restore = ["backup", "restore", "--config", config, "--from", "backup"]
    assert "Nothing was changed" in cluster.try_run(*restore).stderr and not data(cluster, "us-1").exists()
    key.write_text(right)
    cluster.run(*restore)


def restores_with_the_key_beside_the_data(cluster):
    """That is where a node creates its key if it cannot write to its configuration directory."""
    text = data(cluster, "us-1.toml").read_text().replace('data = "us-1"', 'data = "../state/us-1"')
    (cluster.dir / "state").mkdir()
    data(cluster, "us-1.vault-key").rename(cluster.dir / "state/us-1.vault-key")
    cluster.run("backup", "restore", "--config", cluster.write("watchfire-cluster/moved.toml", text), "--from", "backup")
    (cluster.dir / "state/us-1.vault-key").rename(data(cluster, "us-1.vault-key"))


def restart_with(cluster, name, source):
    cluster.kill(name)
    config = data(cluster, f"{name}.toml")
    config.write_text(f"{config.read_text()}\n[vault]\n{source}\n")
    cluster.start_node(name)


def signed_bundles(cluster):
    cluster.run("generate", "--out", "good", "--seed", 1, "--duration", "1h")
    for seed in (1, 2, 3):
        cluster.run("train", "--out", f"{seed}.model", "--seed", seed, "good")
    cluster.run("bundle", "register", "1.model")
    cluster.run("vault", "keygen", "publisher.key")
    public = cluster.run("bundle", "sign", "2.model", "--key", "publisher.key").split("trust ")[-1].split()[0]
    assert "is not trusted" in cluster.try_run("bundle", "register", "2.model").stderr
    assert "uploads must be signed" in cluster.run("bundle", "trust", public, "--name", "ml-team")
    until("the trust", lambda: cluster.try_run("bundle", "register", "2.model").returncode == 0)
    assert "is not signed" in cluster.try_run("bundle", "register", "3.model").stderr
    shutil.copy(cluster.dir / "2.model.sig", cluster.dir / "3.model.sig")
    assert "signature is bad" in cluster.try_run("bundle", "register", "3.model").stderr

    def held(version):
        nodes = json.loads(cluster.try_run("bundle", "list", "--output", "json").stdout)["nodes"]
        return {it.get("held", {}).get(version) for it in nodes.values()}

    until("both bundles", lambda: held("1") == held("2") == {"stored"})
    # Each node checks for itself, whatever the registering node has accepted.
    flags = cluster.call("GET", "/api/v1/flags")
    first, second = [(name, it) for name, it in flags.items() if name.startswith("signing.bundle.")]
    name = first[0] if first[1].startswith(public) else second[0]
    cluster.run("cluster", "flag", name, second[1] if first[1].startswith(public) else first[1])
    for version in (1, 2):
        cluster.run("bundle", "shadow", version)
    until("the refusal", lambda: all("signature is bad" in (it or "") for it in held("2")) and held("1") == {"ready"})


def run(cluster):
    hook = Service()
    cluster.write("followed.log", "")
    followed = {"us-1": '[[logs]]\npath = "../followed.log"\n'}
    cluster.start(lambda name: "[archive]\nseal_secs = 5\n" + followed.get(name, ""))
    cluster.run("notify", "add", "hook", "webhook", hook.url, "--bearer", TOKEN, "--internal")
    cluster.run("respond", "setup", "--allow-incomplete", cluster.write("response.toml", RESPONSE))
    cluster.run("playbook", "publish", HERE / "../../content/playbooks/block-address.json")
    cluster.run("rules", "add", cluster.write("rule.yml", RULE), "--name", "own")
    exercise(cluster, hook, 0)
    for name in NODES:
        assert status(cluster)[name]["scope"] == "secrets"
        found = traces(data(cluster, name))
        assert ACCOUNT in {text for _, text in found} and not {TOKEN, PASSWORD} & {text for _, text in found}
        assert [file for file, _ in found if file.endswith((".redb", "raft.journal")) or file.startswith("agreed/")] == []

    before = snapshot(cluster)
    # The databases are encrypted already, so only a rotation rewrites them.
    migrate_with_kills(cluster, 2, "enable")
    assert snapshot(cluster) == before
    exercise(cluster, hook, 1)
    signed_bundles(cluster)
    for name in NODES:
        assert_sealed(data(cluster, name))

    before, old = snapshot(cluster), status(cluster)
    for name in NODES:
        cluster.run("vault", "keygen", "--add", data(cluster, f"{name}.vault-key"))
    migrate_with_kills(cluster, 6, "rotate")
    for name, node in status(cluster).items():
        assert len(node["keys"]) == 1 and node["keys"] != old[name]["keys"]
        key = data(cluster, f"{name}.vault-key")
        key.write_text(key.read_text().splitlines()[0])

    cluster.kill("us-1")
    cluster.run("backup", "create", "--config", data(cluster, "us-1.toml"), "--out", "backup")
    assert_sealed(cluster.dir / "backup")
    refuses_other_keys(cluster)
    restores_with_the_key_beside_the_data(cluster)
    cluster.env["CREDENTIALS_DIRECTORY"] = str(cluster.dir / "credentials")
    (cluster.dir / "credentials").mkdir()
    data(cluster, "us-1.vault-key").rename(cluster.dir / "credentials/master")
    restart_with(cluster, "us-1", 'credential = "master"')
    data(cluster, "ap-1.vault-key").rename(cluster.dir / "kms")
    restart_with(cluster, "ap-1", f'command = ["cat", "{cluster.dir}/kms"]')
    until("all nodes", lambda: cluster.try_run("vault", "status").returncode == 0)
    assert snapshot(cluster) == before
    cluster.run("notify", "test", "hook")
    cluster.run("audit", "verify", "--file", data(cluster, "ap-1/audit.jsonl"), "--key-file", "kms")

    cluster.run("archive", "export", "--out", "export", "--since", utc(NOW - 86_400))
    query = f"SELECT count(DISTINCT (source, \"offset\")) FROM '{cluster.dir}/export/*.parquet' WHERE raw LIKE '%{ACCOUNT}%'"
    assert duckdb.sql(query).fetchall()[0][0] == before[1]
    assert "export the records from" in cluster.run("audit")
    assert ACCOUNT in cluster.run("vault", "decrypt", data(cluster, "ap-1/audit.jsonl"), "--key-file", "kms")
