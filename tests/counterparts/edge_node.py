"""An edge node in a network namespace, whose only way out is a relay that the test can cut."""

import contextlib
import fcntl
import json
import os
import socket
import struct
import subprocess
import sys
import threading
import time
from pathlib import Path

from harness import HERE, Service, require, until
from records import guesses, process
from tenant_isolation import Tenant

PORT, NOW = 8300, int(time.time())
RULE = """
title: Branch rule
level: high
logsource: {category: process_creation, product: windows}
detection: {selection: {CommandLine|contains: zqevil}, condition: selection}
"""


def relay(listener, connect, state):
    """Forwards connections while `state["line"]` is "up". If it is "lossy", responses are lost."""
    def copy(source, sink, is_response):
        with contextlib.suppress(OSError):
            while (chunk := source.recv(65_536)) and state["line"] != "down":
                if is_response and state["line"] == "lossy":
                    break
                sink.sendall(chunk)
        for end in (source, sink):
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    while True:
        client = listener.accept()[0]
        with contextlib.suppress(OSError):
            server = connect()
            for pair in [(client, server, False), (server, client, True)]:
                threading.Thread(target=copy, args=pair, daemon=True).start()


def inside(path):
    """Runs in the namespace: brings up loopback, and forwards a port to a socket file."""
    def connect():
        server = socket.socket(socket.AF_UNIX)
        server.connect(path)
        return server

    set_flags, is_up = 0x8914, 1
    fcntl.ioctl(socket.socket(), set_flags, struct.pack("16sH22x", b"lo", is_up))
    listener = socket.create_server(("127.0.0.1", PORT))
    print("ready", flush=True)
    relay(listener, connect, {"line": "up"})


class Branch:
    def __init__(self, cluster):
        self.cluster, self.state, path = cluster, {"line": "up"}, str(cluster.dir / "line")
        listener = socket.create_server(path, family=socket.AF_UNIX)
        address = ("127.0.0.1", cluster.port + 501)
        threading.Thread(target=relay, args=(listener, lambda: socket.create_connection(address), self.state), daemon=True).start()
        holder = cluster.spawn("unshare", "-rn", sys.executable, "-B", HERE / "edge_node.py", path, stdout=subprocess.PIPE)
        if holder.stdout.readline() != b"ready\n":
            raise RuntimeError("cannot create a network namespace")
        self.command = ["nsenter", "-t", str(holder.pid), "-U", "-n", "--preserve-credentials", os.environ["WATCHFIRE"]]

    def try_run(self, *arguments):
        return subprocess.run([*self.command, *arguments], cwd=self.cluster.dir, capture_output=True, text=True, timeout=90, check=False)

    def local(self, *arguments):
        return self.try_run(*arguments, "--cluster", "watchfire-edge/operator.toml").stdout

    def start(self):
        self.node = self.cluster.spawn(*self.command, "edge", "run", "--while-stdin", stdin=subprocess.PIPE)

    def log(self, name, lines):
        with open(self.cluster.dir / "branch" / name, "a") as file:
            file.write("\n".join(lines) + "\n")

    def peak_megabytes(self):
        return int(Path(f"/proc/{self.node.pid}/status").read_text().split("VmHWM:")[1].split()[0]) * 1_024 / 1e6


def run(cluster):
    require("unshare", "nsenter")
    cluster.start()
    acme, branch, hook = Tenant(cluster, "acme"), Branch(cluster), Service()
    cluster.run("tenants", "set", "acme", "--host-access", "true")
    until("the channel", lambda: acme.try_run("notify", "add", "hook", "webhook", hook.url, "--internal").returncode == 0)
    acme.run("rules", "add", cluster.write("branch.yml", RULE))
    acme.call("POST", "/api/v1/exceptions", {"host": "10.0.0.66", "reason": "scanner"})
    cluster.run("generate", "--out", "sample", "--duration", "6h")
    cluster.run("train", "sample", "--out", "branch.model")
    acme.run("bundle", "register", "branch.model")
    for step in [["shadow", 1], ["canary", 1, "--region", "eu"], ["activate", 1]]:
        acme.run("bundle", *step)

    def status():
        return acme.call("GET", "/api/v1/edges")[0]

    token = json.loads(acme.run("edge", "invite", "lyon", "--url", f"http://127.0.0.1:{PORT}", "--output", "json"))["token"]
    assert until("the invitation", lambda: acme.call("GET", "/api/v1/edges"))[0]["state"] == "invited"
    (cluster.dir / "branch").mkdir()
    branch.log("auth.log", guesses(NOW - 900, "gate1", "root", "192.0.2.1", 1))
    branch.log("windows.json", [process(NOW - 900, "pc1", "ann", "notepad.exe")])
    assert "is it complete" in branch.try_run("edge", "join", token[:-9]).stderr
    until("joining", lambda: branch.try_run("edge", "join", token, "--log", "branch", "--prepare").returncode == 0)
    assert "a token works once" in branch.try_run("edge", "join", token, "--folder", "other").stderr
    branch.start()
    until("the rules and models", lambda: (status()["health"] or {}).get("is_current"))
    assert "active" in branch.local("bundle", "list")
    key = (cluster.dir / "watchfire-edge/uplink.key").read_text()
    assert cluster.request("GET", "/api/v1/findings", key=key)[0] == 403
    assert "lyon" not in cluster.run("cluster", "status") and cluster.call("GET", "/api/v1/edges") == []

    branch.state["line"] = "down"
    branch.log("auth.log", [*guesses(NOW - 600, "gate1", "root", "198.51.100.7"), *guesses(NOW - 500, "gate2", "bo", "10.0.0.66")])
    branch.log("windows.json", [process(NOW - 600, "pc1", "ann", "zqevil.exe")])
    until("detection while offline", lambda: all(it in branch.local("findings", "list") for it in ["198.51.100.7", "pc1"]))
    until("the warning", lambda: "cannot report to the cluster" in branch.local("cluster", "status"))
    assert "zqevil" in branch.local("search", "zqevil")
    local = {it["id"]: it["verdicts"] for it in json.loads(branch.local("findings", "list", "--output", "json"))["threats"]}
    branch.node.kill()
    branch.node.wait()
    branch.start()
    assert acme.call("GET", "/api/v1/findings")["threats"] == []

    # The cluster stores the report, but the edge node does not learn that, and repeats it.
    branch.state["line"] = "lossy"
    finding = acme.finding("198.51.100.7")
    branch.state["line"] = "up"
    until("the repeated report", lambda: "cannot report" not in (it := branch.local("cluster", "status")) and it)
    for node in range(3):
        listed = until("all findings", lambda node=node: len(it := acme.call("GET", "/api/v1/findings", node=node)["threats"]) >= len(local) and it)
        assert {it["id"]: it["verdicts"] for it in listed} == local and "10.0.0.66" not in str(listed)
    assert "Branch rule" in str(acme.call("GET", f"/api/v1/findings/{acme.finding('pc1')['id']}/explanation", node=2))
    until("the notification", lambda: hook.bodies(finding["id"]))
    assert acme.call("POST", "/api/v1/search", {"query": "zqevil"})["matched"] == 0
    assert cluster.call("GET", "/api/v1/findings")["threats"] == []

    (cluster.dir / "sample").rename(cluster.dir / "branch/sample")
    records = sum(1 for it in cluster.dir.glob("branch/sample/*.log") for line in it.open() if line[0] != "#")
    until("the sample", lambda: json.loads(branch.local("search", "*", "--output", "json") or "{}").get("matched", 0) >= records)
    print(f"the edge node needed {branch.peak_megabytes():.0f} MB for {records} records")
    assert len(hook.bodies(finding["id"])) == 1
    page = acme.call("GET", "/sources").decode()
    assert "lyon" in page and "online" in page and status()["last_seen"]
    acme.run("bundle", "rollback", 1)
    until("the rollback", lambda: "active" not in branch.local("bundle", "list"))
    acme.run("edge", "remove", "lyon")
    until("the revocation", lambda: "401" in branch.local("cluster", "status"))


if __name__ == "__main__":
    inside(sys.argv[1])
