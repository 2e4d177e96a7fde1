"""Loads a year of findings, and times triage, incidents and a restart on one node and three."""

import json
import os
import signal
import threading
import time
import tomllib
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager, suppress
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from statistics import quantiles
from typing import Any

from suite.cluster import Node, up
from suite.context import TIMEOUT_SECONDS, Argument, Context, SectionError
from suite.page import Table
from suite.timing import timed

ADDED_REGIONS = ["us", "ap"]
WEEK_SECONDS = 7 * 86_400
WEEKS = 52
# An incident of background lasts a week, and settles a week later.
UNSETTLED_WEEKS = 2
# The time for a node to save the entity state of the last days, which it received at once.
CATCH_UP_SECONDS = 30
BREAK_INS = 40
HOSTS = 5_000
EXPOSED_HOSTS = 50
GUESSED_ACCOUNTS = "root admin test guest oracle postgres ubuntu user pi ftp".split()

CONFIG = """
cluster = "dev"
region = "{region}"
name = "{name}"
listen = "{listen}"
data = "{name}"
seeds = ["{seed}"]
votes = true
tls = {{ authorities = "ca.pem", certificate = "{name}.pem", key = "{name}.key" }}
"""

# The measures, each with its format.
MEASURES = {
    "Comment and list the queue, p95": "{:.2f} s",
    "Close and list the queue, p95": "{:.2f} s",
    "From a break-in to its incident's webhook, maximum": "{:.1f} s",
    "Peak memory of a node": "{:.2f} GB",
    "From a crash until ingest": "{:.1f} CPU s",
    "Databases of a node": "{:.1f} GB",
}


@dataclass(frozen=True)
class Api:
    port: int
    key: str

    def call(self, method: str, route: str, body: str | dict[str, str] | None = None) -> Any:
        headers = {"Authorization": f"Bearer {self.key}"}
        if isinstance(body, dict):
            headers["Content-Type"] = "application/json"
            body = json.dumps(body)
        elif body:
            headers["Content-Type"] = "text/plain"

        with closing(HTTPConnection("127.0.0.1", self.port, timeout=60)) as connection:
            connection.request(method, f"/api/v1/{route}", body, headers)
            response = connection.getresponse()
            text = response.read().decode()
        if response.status >= HTTPStatus.BAD_REQUEST:
            raise ConnectionError(f"{method} {route} returned {response.status}: {text}")
        return json.loads(text or "null")


def sshd(at: float, host: str, text: str) -> str:
    return f"<38>1 {datetime.fromtimestamp(at, UTC).isoformat()} {host} sshd 7 - - {text} ssh2\n"


def week_of_logs(start: float, first_source: int, sources: int) -> Iterator[str]:
    """Each source guesses at one exposed host, which is one finding. Every host has one logon."""
    for number in range(sources):
        at = start + number * WEEK_SECONDS / sources
        source = first_source + number
        address = f"{45 + (source >> 16)}.{source >> 8 & 255}.{source & 255}.9"
        for attempt, account in enumerate(GUESSED_ACCOUNTS):
            text = f"Failed password for invalid user {account} from {address} port 4000"
            yield sshd(at + attempt / 10, f"host{source % EXPOSED_HOSTS}", text)

        for host in range(number * HOSTS // sources, (number + 1) * HOSTS // sources):
            text = f"Accepted publickey for staff{host} from 10.1.{host >> 8}.{host & 255} port 22"
            yield sshd(at + 1, f"host{host}", text)


def break_in(number: int) -> str:
    start = time.time()
    host = f"host{EXPOSED_HOSTS + number}"
    ending = f"password for owner{number} from 203.0.113.{number} port 4000"
    failures = "".join(sshd(start + n / 1000, host, f"Failed {ending}") for n in range(60))
    return failures + sshd(start + 0.1, host, f"Accepted {ending}")


def wait_for(what: str, is_done: Callable[[], object]) -> None:
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while time.monotonic() < deadline:
        with suppress(OSError):
            if is_done():
                return
        time.sleep(0.05)
    raise SectionError(f"timed out while waiting for {what}")


def load_year(context: Context, api: Api, findings: int) -> None:
    """Sends the weeks in turn. A short quiet period stands in for the time between them."""
    sources = -(-findings // WEEKS)
    start = time.time() - WEEKS * WEEK_SECONDS
    context.watchfire("cluster flag background-quiet 10s")
    # Models that learn from almost nothing but failures would flag every ordinary logon.
    context.watchfire("cluster ml off")

    for week in range(WEEKS):
        if week == WEEKS - UNSETTLED_WEEKS:
            wait_for("the background to settle", lambda: not api.call("GET", "incidents?limit=1"))
            context.watchfire("cluster flag background-quiet 7d")

        log = context.work / f"week{week}.log"
        log.write_text("".join(week_of_logs(start + week * WEEK_SECONDS, week * sources, sources)))
        context.watchfire("send --site eu --quiet", log)
        log.unlink()

    time.sleep(context.size(CATCH_UP_SECONDS, quick=0))


@contextmanager
def webhook(context: Context) -> Iterator[list[str]]:
    """Subscribes to incidents, and yields the list to which their messages are added."""
    messages: list[str] = []

    class Handler(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            messages.append(self.rfile.read(int(self.headers["Content-Length"])).decode())
            self.send_response(204)
            self.end_headers()

        def log_message(self, *_: Any) -> None:
            pass

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        url = f"http://127.0.0.1:{server.server_port}/"
        context.watchfire("notify add cases webhook --internal --plain --incidents", url)
        try:
            yield messages
        finally:
            server.shutdown()
        context.watchfire("notify remove cases")


def time_triage(context: Context, api: Api, first: int) -> list[float]:
    """Returns the times to comment on, to close and to announce incidents from number `first`."""

    def announce(number: int) -> None:
        api.call("POST", "logs", break_in(number))
        wait_for("a webhook", lambda: any(f'"203.0.113.{number}"' in text for text in messages))

    def change(method: str, route: str, body: dict[str, str]) -> None:
        api.call(method, route, body)
        api.call("GET", "incidents?limit=50")

    comments, closings, announcements = [], [], []
    with webhook(context) as messages:
        for number in range(first, first + context.size(BREAK_INS, quick=3)):
            announcements.append(timed(partial(announce, number)).wall)
            route = "incidents/" + api.call("GET", "incidents?limit=1")[0]["id"]
            comments.append(timed(partial(change, "POST", f"{route}/comments", {"text": "x"})).wall)
            closings.append(timed(partial(change, "PATCH", route, {"status": "closed"})).wall)

    p95 = [quantiles(times, n=20, method="inclusive")[-1] for times in (comments, closings)]
    return [*p95, max(announcements)]


def start_node(context: Context, running: ExitStack, config: Path) -> Node:
    """Starts a node that runs until `running` is closed."""
    log = running.enter_context(config.with_suffix(".log").open("a"))
    command: list[Argument] = [context.binary, "node", "--config", config]
    return Node(running.enter_context(context.spawn(command, stdout=log, stderr=log)).pid)


def crash(context: Context, api: Api, running: ExitStack, node: Node) -> Node:
    """Kills a node, and returns its successor once that accepts logs."""
    config = node.config()
    os.kill(node.pid, signal.SIGKILL)
    wait_for("the node to end", lambda: not node.is_running())

    successor = start_node(context, running, config)
    line = sshd(time.time(), "host0", "Failed password for root from 198.51.100.1 port 4000")

    def accepts_logs() -> object:
        if not successor.is_running():
            raise SectionError(f"the node ended:\n{config.with_suffix('.log').read_text()[-2000:]}")
        return api.call("POST", "logs", line)

    wait_for("the node to accept logs", accepts_logs)
    return successor


def add_nodes(context: Context, running: ExitStack, founder: Node) -> list[Node]:
    """Adds a voter in each further region, and waits until they have copied the year."""
    folder = founder.config().parent
    address = tomllib.loads(founder.config().read_text())["listen"]
    host, _, port = address.rpartition(":")

    nodes = []
    for number, region in enumerate(ADDED_REGIONS, 1):
        name = f"{region}-1"
        context.watchfire(f"ca issue {name} --region {region} --folder", folder)
        config = folder / f"{name}.toml"
        listen = f"{host}:{int(port) + number}"
        config.write_text(CONFIG.format(name=name, region=region, listen=listen, seed=address))
        nodes.append(start_node(context, running, config))

    def have_joined() -> bool:
        return len(json.loads(context.watchfire("cluster members --output json"))) > len(nodes)

    wait_for("the nodes to join", have_joined)
    context.watchfire(f"cluster wait --all --timeout {TIMEOUT_SECONDS}s")
    time.sleep(context.size(CATCH_UP_SECONDS, quick=0))
    return nodes


def measure_cluster(
    context: Context, api: Api, running: ExitStack, nodes: list[Node]
) -> tuple[list[float], Node]:
    """Returns the values of `MEASURES`, and the successor of the first node, which this kills.

    That node analyzes the logs, so it also holds the evidence.
    """
    times = time_triage(context, api, first=len(nodes) * BREAK_INS)
    memory = max(node.peak_megabytes() for node in nodes) / 1000
    databases = nodes[0].config().with_suffix("").glob("*.redb")
    disk = sum(database.stat().st_blocks * 512 for database in databases) / 1e9

    successor = crash(context, api, running, nodes[0])
    return [*times, memory, successor.cpu_seconds(), disk], successor


def to_table(alone: list[float], together: list[float]) -> Table:
    table = Table("year", ["Measure", "One node", "Three nodes"])
    for (name, form), *values in zip(MEASURES.items(), alone, together, strict=True):
        table.add(name, *map(form.format, values))
    return table


def measure(context: Context) -> Iterator[Table]:
    with up(context, "--regions eu") as nodes, ExitStack() as running:
        node = nodes["eu-1"]
        key = context.watchfire("access key benchmark --role admin").splitlines()[0]
        api = Api(node.api_port(), key)

        load_year(context, api, context.size(1_000_000, quick=5_000))
        alone, node = measure_cluster(context, api, running, [node])
        added = add_nodes(context, running, node)
        together, _ = measure_cluster(context, api, running, [node, *added])
    yield to_table(alone, together)
