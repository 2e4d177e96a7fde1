"""Measures the API of one node under load. `docs/reference/benchmarks.md` describes the method.

    WATCHFIRE=$PWD/../../target/release/watchfire WATCHFIRE_PORTS="11000 11010" python3 harness.py api_load
"""

import asyncio
import json
import math
import multiprocessing
import os
import random
import re
import resource
import selectors
import socket
import struct
import subprocess
import threading
import time
from multiprocessing.synchronize import Barrier

from harness import until

EVENTS_PER_SECOND = 5_000
# The numbers of users and of streams.
SIZES = [100, 1_000, 10_000]
# Both loads together need two open files for each user, and a container may allow only 20,000.
MAX_COMBINED_SIZE = 1_000
# A cluster has at most 2,048 accounts, so beyond this number, users share a session.
MAX_ACCOUNTS = 2_000
PHASE_SECONDS = int(os.environ.get("WATCHFIRE_PHASE_SECONDS", "20"))
REQUEST_INTERVAL = 10
FINDING_INTERVAL = 2
MAX_TIMED_STREAMS = 500
SO_TIMESTAMPNS = 35


def report(name, seconds):
    ordered = sorted(seconds)
    figures = [f"p{rank} {ordered[(len(ordered) - 1) * rank // 100] * 1000:.1f}" for rank in (50, 95, 99, 100)]
    print(f"{name}: {', '.join(figures)} ms ({len(ordered)} samples)", flush=True)


def feed(path, pipe, sent):
    """Writes records at a fixed rate. The pipe blocks if the node falls behind."""
    started = time.monotonic()
    with open(path, "rb") as records:
        for count, record in enumerate(records, 1):
            pipe.write(record)
            if count % 100 == 0:
                pipe.flush()
                sent.value = count
                time.sleep(max(0, started + count / EVENTS_PER_SECOND - time.monotonic()))


def sign_in(cluster, name):
    link = cluster.call("POST", "/api/v1/links", {"name": name, "role": "analyst"})["link"].split("#")[1]
    cookie = until("a session", lambda: cluster.request("POST", "/api/v1/sessions", {"link": link}, key="")[1]["set-cookie"])
    return cookie.split(";")[0]


def request_head(path, cookie, extra=""):
    return f"GET {path} HTTP/1.1\r\nHost: 127.0.0.1\r\nCookie: {cookie}\r\n{extra}\r\n".encode()


async def browse(connection: tuple[asyncio.StreamReader, asyncio.StreamWriter], cookie: str, paths: list[str],
                 first_at: float, latencies: dict[str, list[float]]) -> None:
    """Sends requests on a fixed schedule. Latency counts from the time that a request was due."""
    reader, writer = connection
    for due in (first_at + offset for offset in range(0, PHASE_SECONDS, REQUEST_INTERVAL)):
        await asyncio.sleep(due - time.monotonic())
        path = random.choice(paths)
        writer.write(request_head(path, cookie))
        head = await reader.readuntil(b"\r\n\r\n")
        await reader.readexactly(int(re.search(rb"content-length: (\d+)", head)[1]))
        # An overloaded node may give up on a request, which must not count as a quick answer.
        is_refused = head.startswith(b"HTTP/1.1 503")
        assert is_refused or head.startswith(b"HTTP/1.1 200"), (path, head)
        latencies.setdefault(path, []).append(math.inf if is_refused else time.monotonic() - due)
    writer.close()


def measure_requests(port: int, cookies: list[str], paths: list[str], start: Barrier) -> None:
    async def browse_all() -> None:
        # Connecting all at once would overflow the node's backlog.
        connections = [await asyncio.open_connection("127.0.0.1", port) for _ in cookies]
        start.wait()
        started, spacing = time.monotonic() + 1, REQUEST_INTERVAL / len(cookies)
        await asyncio.gather(*(browse(connections[n], cookie, paths, started + n * spacing, latencies)
                               for n, cookie in enumerate(cookies)))

    latencies: dict[str, list[float]] = {}
    random.seed(1)
    asyncio.run(browse_all())
    for path in paths:
        report(f"    {path}", latencies[path])
    report("  requests", [seconds for all_ in latencies.values() for seconds in all_])


def open_stream(port, cookie, is_websocket):
    stream = socket.create_connection(("127.0.0.1", port), timeout=30)
    stream.setsockopt(socket.SOL_SOCKET, SO_TIMESTAMPNS, 1)
    if is_websocket:
        upgrade = ("Connection: Upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                   "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n")
        stream.sendall(request_head("/api/v1/socket", cookie, upgrade))
        assert stream.recv(4096).startswith(b"HTTP/1.1 101")
        command = json.dumps({"channel": "all", "wants": {"topics": "finding", "unfold": True}}).encode()
        # A text frame with a mask of zeros.
        stream.sendall(bytes([0x81, 0x80 | len(command), 0, 0, 0, 0]) + command)
    else:
        stream.sendall(request_head("/api/v1/events?topics=finding&unfold=true", cookie))
        assert stream.recv(4096).startswith(b"HTTP/1.1 200")
    return stream


def arrival_times(streams, marker):
    """Reads until each stream has `marker`, and returns the times at which the kernel received it."""
    times, tails = [], {}
    with selectors.DefaultSelector() as waiting:
        for stream in streams:
            waiting.register(stream, selectors.EVENT_READ)
        while waiting.get_map():
            ready = waiting.select(30)
            assert ready, "a finding did not arrive"
            for key, _ in ready:
                data, ancillary, *_ = key.fileobj.recvmsg(1 << 16, 64)
                assert data, "the node closed a stream"
                data = tails.get(key.fd, b"") + data
                tails[key.fd] = data[-len(marker):]
                if marker in data:
                    seconds, nanoseconds = struct.unpack("ll", ancillary[0][2])
                    times.append(seconds + nanoseconds / 1e9)
                    waiting.unregister(key.fileobj)
            time.sleep(0.002)
    return times


def measure_streams(cluster, streams, prefix):
    # Real clients read on their own machines, so only a sample competes with the node for the CPU.
    # The others cannot be timed, because the kernel dates buffered data by its last byte.
    # An odd stride samples both kinds of streams.
    timed = streams[::len(streams) // MAX_TIMED_STREAMS | 1]
    others = list(set(streams) - set(timed))
    latencies, firsts = [], []
    for number in range(PHASE_SECONDS // FINDING_INTERVAL):
        host, posted_at = f"{prefix}{number:02}", time.time()
        attack = threading.Thread(target=cluster.attack, args=(host,))
        attack.start()
        delays = [arrival - posted_at for arrival in arrival_times(timed, host.encode())]
        attack.join()
        arrival_times(others, host.encode())
        latencies += delays
        firsts.append(min(delays))
        time.sleep(max(0, posted_at + FINDING_INTERVAL - time.time()))
    report("    first stream", firsts)
    report("  streams", latencies)


def run(cluster):
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    campaigns = [f"--campaign={kind}:start={start}m" for kind in ("scan", "beacon", "exfiltration") for start in (20, 90)]
    cluster.run("generate", "--out", "logs", "--format", "zeek-json", "--hosts", 500, "--rate", 60,
                "--duration", "20h", *campaigns)
    cluster.start(names=["eu-1"])
    port, node = cluster.port + 500, cluster.nodes["eu-1"].pid
    accounts = [sign_in(cluster, f"user{n}") for n in range(MAX_ACCOUNTS)]
    for batch in range(10):
        records = (f'{{"EventTime":"2026-01-05T07:00:00Z","Hostname":"pc{batch}-{n}","EventID":1102,"Channel":"Security",'
                   '"SourceName":"Microsoft-Windows-Eventlog"}' for n in range(100))
        cluster.call("POST", "/api/v1/logs", "\n".join(records).encode())
    sender = cluster.spawn(os.environ["WATCHFIRE"], "send", "-", "--source", "load", stdin=subprocess.PIPE)
    sent = multiprocessing.Value("q")
    feeder = multiprocessing.Process(target=feed, args=(cluster.dir / "logs/conn.json", sender.stdin, sent), daemon=True)
    feeder.start()
    time.sleep(20)
    incident, finding = cluster.call("GET", "/api/v1/incidents")[0]["id"], cluster.finding("pc0-1")["id"]
    paths = ["/", "/api/v1/incidents", f"/api/v1/incidents/{incident}", "/api/v1/findings?limit=50",
             f"/api/v1/findings/{finding}", "/api/threat/dashboard-metrics"]

    def cpu_seconds():
        with open(f"/proc/{node}/stat") as stat:
            return sum(map(int, stat.read().split()[13:15])) / os.sysconf("SC_CLK_TCK")

    def phase(name: str, cookies: list[str], streams: list[socket.socket]) -> None:
        print(name, flush=True)
        start = multiprocessing.Barrier(2, timeout=120)
        users = multiprocessing.Process(target=measure_requests, args=(port, cookies, paths, start), daemon=True)
        if cookies:
            users.start()
            start.wait()

        started, events, cpu = time.monotonic(), sent.value, cpu_seconds()
        if streams:
            measure_streams(cluster, streams, f"probe{len(cookies)}-{len(streams)}-")
        if cookies:
            users.join()
            assert users.exitcode == 0
        elapsed = time.monotonic() - started
        with open(f"/proc/{node}/status") as status:
            memory = int(re.search(r"VmRSS:\s*(\d+)", status.read())[1]) // 1024
        print(f"  {(sent.value - events) / elapsed:.0f} events/s; the node uses {(cpu_seconds() - cpu) / elapsed:.2f} cores"
              f" and {memory} MiB", flush=True)

    for size in SIZES:
        cookies = [accounts[n % MAX_ACCOUNTS] for n in range(size)]
        phase(f"{size:,} users", cookies, [])
        streams = [open_stream(port, cookie, n % 2) for n, cookie in enumerate(cookies)]
        phase(f"{size:,} streams", [], streams)
        if size <= MAX_COMBINED_SIZE:
            phase(f"{size:,} users and streams", cookies, streams)
        for stream in streams:
            stream.close()

    assert feeder.is_alive(), "the logs ran out, so the last phases had no load"
    feeder.terminate()
