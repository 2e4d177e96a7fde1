"""Starts a three-node cluster and runs one test module against it: `harness.py MODULE`.

`python.rs` passes the binary in WATCHFIRE, and two blocks of free ports in
WATCHFIRE_PORTS.
"""

import http.server
import importlib
import json
import os
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import urllib.error
import urllib.request
from pathlib import Path

HERE = Path(__file__).resolve().parent
NODES = ["eu-1", "us-1", "ap-1"]
FOLDER = "watchfire-cluster"
OPENER = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def require(*programs):
    for program in programs:
        assert shutil.which(program), f"{program} is not installed; `.ci/run full` installs it"


def until(description, poll, timeout=90):
    """Polls for what `Cluster.settle` does not cover: the effect of a timer or another program."""
    deadline = time.monotonic() + timeout
    while time.monotonic() < deadline:
        try:
            if result := poll():
                return result
        except OSError:
            pass
        time.sleep(0.2)
    raise TimeoutError(description)


def cleared(host):
    """Returns a Windows record that always raises a finding about `host`."""
    return {
        "EventTime": "2026-12-22T05:00:00Z", "Hostname": host, "EventID": 1102,
        "Channel": "Security", "SourceName": "Microsoft-Windows-Eventlog",
    }


def failures(address, count=100, start=0):
    return [
        f"Jan  5 10:{n // 60:02}:{n % 60:02} gate1 sshd[7]: Failed password for root from "
        f"{address} port 40001 ssh2"
        for n in range(start, start + count)
    ]


def region_of(name):
    return name.split("-")[0]


def tls_table(name):
    return f'[tls]\nauthorities = "ca.pem"\ncertificate = "{name}.pem"\nkey = "{name}.key"\n'


def node_config(name, addresses):
    """Returns the start of a node's configuration file."""
    settings = {
        "cluster": "dev",
        "region": region_of(name),
        "name": name,
        "listen": addresses[name],
        "data": name,
        "seeds": [address for peer, address in addresses.items() if peer != name],
        "votes": True,
        # With `lan`, a busy machine causes elections.
        "profile": "wan80",
    }
    lines = [f"{key} = {json.dumps(value)}\n" for key, value in settings.items()]
    return "".join(lines) + tls_table(name)


class Service(http.server.ThreadingHTTPServer):
    """Records requests as (path, headers, body), and answers with `respond(path, body)`."""

    def __init__(self, respond=lambda *_: (200, {}), host="127.0.0.1", tls=None):
        requests = self.requests = []

        class Handler(http.server.BaseHTTPRequestHandler):
            def do_POST(self):
                body = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
                status, answer = respond(self.path, body)
                requests.append((self.path, self.headers, body))
                answer = json.dumps(answer).encode()
                self.send_response(status)
                self.send_header("content-length", str(len(answer)))
                self.end_headers()
                self.wfile.write(answer)

            do_GET = do_POST

            def log_message(self, *_):
                pass

        super().__init__((host, 0), Handler)
        if tls:
            self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.url = f"{'https' if tls else 'http'}://{host}:{self.server_port}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def bodies(self, text):
        return [body for *_, body in self.requests if text in body]


class Cluster:
    def __init__(self, directory):
        self.dir, self.children, self.nodes = Path(directory), [], {}
        self.port, spare = map(int, os.environ["WATCHFIRE_PORTS"].split())
        self.spare_ports = [spare + n + offset for n in range(4) for offset in (0, 500)]
        self.env = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
        self.env |= {"XDG_STATE_HOME": directory, "AWS_ACCESS_KEY_ID": "id", "AWS_SECRET_ACCESS_KEY": "key"}
        self.env["AWS_EC2_METADATA_DISABLED"] = "true"

    def spawn(self, *command, **options):
        with open(self.dir / "programs.log", "a") as log:
            options = {"stdout": log, "stderr": log, "cwd": self.dir, "env": self.env} | options
            self.children.append(subprocess.Popen(list(map(str, command)), **options))
        return self.children[-1]

    def write(self, name, text):
        (self.dir / name).write_text(text)
        return self.dir / name

    def try_run(self, *arguments):
        command = [os.environ["WATCHFIRE"], *map(str, arguments)]
        return subprocess.run(command, cwd=self.dir, env=self.env, capture_output=True, text=True,
                              timeout=90, check=False)

    def run(self, *arguments):
        result = self.try_run(*arguments)
        assert result.returncode == 0, f"{arguments}: {result.stderr}"
        return result.stdout

    def start(self, config="", names=NODES, detection=""):
        """Creates and starts the cluster, with `config` appended to the configuration of each node.

        `config` may be a function of the node's name. `detection` holds the keys of that section.
        """
        addresses = {name: f"127.0.0.1:{self.port + node}" for node, name in enumerate(names)}
        self.run("ca", "init", "dev", "--folder", FOLDER)
        self.run("ca", "issue", "operator", "--operator", "--folder", FOLDER)
        nodes = json.dumps(list(addresses.values()))
        self.write(f"{FOLDER}/operator.toml", f"nodes = {nodes}\n{tls_table('operator')}")

        for name in names:
            self.run("ca", "issue", name, "--region", region_of(name), "--folder", FOLDER)
            extra = config(name) if callable(config) else config
            text = f"{node_config(name, addresses)}[detection]\n{detection}\n{extra}"
            self.write(f"{FOLDER}/{name}.toml", text)
            self.start_node(name, found=name == names[0])

        # `cluster wait` knows only the nodes that have joined.
        for node in range(len(names)):
            self.wait_ready(node)
        self.settle("--all")
        self.key = self.run("access", "key", "admin", "--role", "admin").split()[0]
        self.settle()

    def start_node(self, name, found=False):
        command = [os.environ["WATCHFIRE"], "node", "--while-stdin", "--config", f"{FOLDER}/{name}.toml"]
        if found:
            command.append("--found")
        self.nodes[name] = self.spawn(*command, stdin=subprocess.PIPE)

    def settle(self, *options):
        """Waits until the nodes agree and have nothing left to do."""
        self.run("cluster", "wait", "--timeout", "80s", *options)

    def kill(self, name):
        self.nodes[name].kill()
        self.nodes[name].wait()

    def wait_ready(self, node):
        until("the node is ready", lambda: self.request("GET", "/readyz", node=node, key="")[0] == 200)

    def url(self, node=0):
        return f"http://127.0.0.1:{self.port + 500 + node}"

    def request(self, method, path, body=None, headers=None, node=0, key=None):
        """Returns the status, the headers and the body, which is parsed if it is JSON."""
        key = self.key if key is None else key
        defaults = {"Authorization": f"Bearer {key}"} if key else {}
        if not isinstance(body, bytes | None):
            body, defaults["Content-Type"] = json.dumps(body).encode(), "application/json"
        request = urllib.request.Request(self.url(node) + path, body, defaults | (headers or {}), method=method)
        try:
            response = OPENER.open(request, timeout=90)
        except urllib.error.HTTPError as error:
            response = error
        content = response.read()
        is_json = content and "json" in response.headers.get("content-type", "")
        return response.status, response.headers, json.loads(content) if is_json else content

    def call(self, method, path, body=None, **options):
        """Returns the body of a request that must succeed, after any failover."""
        def attempt():
            response = self.request(method, path, body, **options)
            return response if response[0] not in (429, 503) else None

        status, _, answer = until(path, attempt)
        assert status < 300, f"{method} {path}: {status} {answer}"
        return answer

    def attack(self, host, node=0):
        self.call("POST", "/api/v1/logs", cleared(host), node=node)

    def finding(self, entity, node=0):
        path = f"/api/v1/findings?entity={entity}"
        return until(f"a finding about {entity}", lambda: self.call("GET", path, node=node)["threats"])[0]

    def wait_for_warning(self, text):
        until(f"the warning {text!r}", lambda: text in self.try_run("cluster", "status").stdout)


def main():
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as directory:
        cluster = Cluster(directory)
        try:
            importlib.import_module(sys.argv[1]).run(cluster)
        except BaseException:
            log = cluster.dir / "programs.log"
            print(log.read_text()[-3000:] if log.exists() else "")
            raise
        finally:
            for child in cluster.children:
                child.terminate()
            for child in cluster.children:
                child.wait()


if __name__ == "__main__":
    main()
