"""Compares the CPU time of a busy node with and without metrics and traces."""

import threading
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from statistics import median

from suite.cluster import Api, up
from suite.context import Context, SectionError
from suite.page import Table

SCRAPE_SECONDS = 1


class Collector(BaseHTTPRequestHandler):
    """Accepts and discards traces."""

    requests = 0

    def do_POST(self) -> None:
        self.rfile.read(int(self.headers["Content-Length"]))
        Collector.requests += 1
        self.send_response(200)
        self.send_header("Content-Length", "0")
        self.end_headers()

    def log_message(self, format: str, *args: object) -> None:
        pass


@contextmanager
def scraping(api: Api) -> Iterator[None]:
    is_done = threading.Event()

    def scrape() -> None:
        while not is_done.wait(SCRAPE_SECONDS):
            api.call("GET", "/metrics")

    api.call("GET", "/metrics")
    thread = threading.Thread(target=scrape)
    thread.start()
    try:
        yield
    finally:
        is_done.set()
        thread.join()


def cpu_seconds(context: Context, collector: str | None) -> float:
    """Returns a new node's CPU time for the log. With a collector, the node is monitored."""
    settings = f'\n[traces]\nendpoint = "{collector}"\n' if collector else ""
    with up(context, "--regions eu", settings) as nodes:
        node = nodes["eu-1"]
        api = Api(context, node, "viewer")
        before = node.cpu_seconds()
        with scraping(api) if collector else nullcontext():
            context.watchfire("send logs --again --quiet")
        return node.cpu_seconds() - before


def measure(context: Context) -> Iterator[Table]:
    context.watchfire(f"generate --out logs --hosts 500 --duration {context.size(6, quick=0.2)}h")
    plain = []
    monitored = []
    with ThreadingHTTPServer(("127.0.0.1", 0), Collector) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        for _ in range(context.size(7, quick=1)):
            plain.append(cpu_seconds(context, None))
            monitored.append(cpu_seconds(context, f"http://127.0.0.1:{server.server_port}"))
        server.shutdown()
    if Collector.requests == 0:
        raise SectionError("the node sent no traces")

    def describe(runs: list[float]) -> str:
        return f"{median(runs):.2f} s ({min(runs):.2f} to {max(runs):.2f})"

    overhead = median(monitored) / median(plain) - 1
    table = Table("monitoring", ["Unmonitored", "Monitored", "Overhead"])
    table.add(describe(plain), describe(monitored), f"{overhead:.1%}")
    yield table
