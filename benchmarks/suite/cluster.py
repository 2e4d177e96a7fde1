"""Clusters on loopback: those of `watchfire up`, and the scenarios of tests/counterparts."""

import os
import shutil
import socket
import sys
import time
import tomllib
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from http.client import HTTPConnection
from pathlib import Path

from suite.context import REPOSITORY, Context, SectionError, extract

PORTS_PER_CLUSTER = 20
API_PORT_OFFSET = 500
START_TIMEOUT_SECONDS = 90


@dataclass(frozen=True)
class Node:
    pid: int

    def read(self, file: str) -> str:
        return Path(f"/proc/{self.pid}/{file}").read_text()

    def is_running(self) -> bool:
        """A killed node holds its files until the last of its threads has ended."""
        try:
            status = self.read("status")
        except (FileNotFoundError, ProcessLookupError):
            return False
        return "(zombie)" not in status or extract(r"Threads:\s*(\d+)", status)[1] != "1"

    def name(self) -> str:
        return extract(r"([\w-]+)\.toml", self.read("cmdline"))[1]

    def config(self) -> Path:
        file = extract(r"[^\0]+\.toml", self.read("cmdline"))[0]
        return Path(f"/proc/{self.pid}/cwd").resolve() / file

    def api_port(self) -> int:
        listen = tomllib.loads(self.config().read_text())["listen"]
        return int(listen.rpartition(":")[2]) + API_PORT_OFFSET

    def cpu_seconds(self) -> float:
        user, system = self.read("stat").rpartition(")")[2].split()[11:13]
        return (int(user) + int(system)) / os.sysconf("SC_CLK_TCK")

    def peak_megabytes(self) -> float:
        return int(extract(r"VmHWM:\s*(\d+)", self.read("status"))[1]) * 1024 / 1e6


def free_ports() -> int:
    """Returns the first port of a free block, below the range that the kernel assigns."""
    for first in range(14_000, 14_000 + API_PORT_OFFSET, PORTS_PER_CLUSTER):
        try:
            for port in range(first, first + PORTS_PER_CLUSTER):
                socket.create_server(("127.0.0.1", port)).close()
                socket.create_server(("127.0.0.1", port + API_PORT_OFFSET)).close()
        except OSError:
            continue
        return first
    raise SectionError("no free ports between 14000 and 15000")


@contextmanager
def up(context: Context, options: str, settings: str = "") -> Iterator[dict[str, Node]]:
    """Runs a new cluster, which the context's commands then use. Yields its nodes by name.

    `settings` are appended to the configuration of each node.
    """
    options = f"--port={free_ports()} {options}"
    if settings:
        with running(context, options) as nodes:
            for node in nodes.values():
                node.config().write_text(node.config().read_text() + settings)
    with running(context, options) as nodes:
        yield nodes
    shutil.rmtree(context.work / "watchfire-cluster")


@contextmanager
def running(context: Context, options: str) -> Iterator[dict[str, Node]]:
    log = context.work / "up.log"
    command = [str(context.binary), "up", *options.split()]
    with log.open("w") as output, context.spawn(command, stdout=output, stderr=output) as process:
        deadline = time.monotonic() + START_TIMEOUT_SECONDS
        while "\nready" not in log.read_text():
            if process.poll() is not None or time.monotonic() > deadline:
                raise SectionError(f"the cluster did not start:\n{log.read_text()}")
            time.sleep(0.1)
        context.watchfire("cluster wait")

        children = context.run(["pgrep", "-P", str(process.pid)])
        nodes = [Node(int(pid)) for pid in children.split()]
        try:
            yield {node.name(): node for node in nodes}
        finally:
            process.terminate()
            process.wait(START_TIMEOUT_SECONDS)


class Api:
    """A persistent connection to a node's API, with a new key for the role."""

    def __init__(self, context: Context, node: Node, role: str) -> None:
        key = context.watchfire(f"access key benchmark --role {role}").split()[0]
        context.watchfire("cluster wait")
        self.headers = {"Authorization": f"Bearer {key}", "Content-Type": "application/json"}
        self.connection = HTTPConnection("127.0.0.1", node.api_port(), START_TIMEOUT_SECONDS)

    def call(self, method: str, path: str, body: bytes | None = None) -> None:
        self.connection.request(method, path, body, self.headers)
        response = self.connection.getresponse()
        content = response.read()
        if response.status >= 300:
            raise SectionError(f"{method} {path} returned {response.status}: {content!r}")


def run_scenario(context: Context, module: str, **settings: int) -> str:
    """Runs a module of tests/counterparts with WATCHFIRE_* settings, and returns its output."""
    port = free_ports()
    variables = [
        f"WATCHFIRE={context.binary}",
        f"WATCHFIRE_PORTS={port} {port + PORTS_PER_CLUSTER // 2}",
        *(f"WATCHFIRE_{name.upper()}={value}" for name, value in settings.items()),
    ]
    harness = REPOSITORY / "tests/counterparts/harness.py"
    return context.run(["env", *variables, sys.executable, "-B", harness, module])
