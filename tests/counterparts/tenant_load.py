"""A benchmark: the memory of 100 idle tenants, and one tenant's latency while another floods."""

import itertools
import os
import statistics
import threading
import time
from pathlib import Path

from harness import NODES, cleared
from records import flow, send
from tenant_isolation import Tenant

# The targets apply to a release build. Unoptimized, 100 tenants on three nodes saturate two cores.
IS_OPTIMIZED = os.path.basename(os.path.dirname(os.environ["WATCHFIRE"])) != "debug"
IDLE_TENANTS = 100 if IS_OPTIMIZED else 20


def megabytes(cluster):
    statuses = [Path(f"/proc/{cluster.nodes[name].pid}/status").read_text() for name in NODES]
    return max(int(it.split("VmRSS:")[1].split()[0]) * 1_024 / 1e6 for it in statuses)


def cpu_seconds(cluster):
    fields = Path(f"/proc/{cluster.nodes['eu-1'].pid}/stat").read_text().split()
    return (int(fields[13]) + int(fields[14])) / os.sysconf("SC_CLK_TCK")


def latencies(tenant, label):
    """Returns the times from sending a record until its finding is listed."""
    times = []
    for number in range(40):
        start, host = time.monotonic(), f"{label}-{number:02}"
        tenant.call("POST", "/api/v1/logs", cleared(host))
        tenant.finding(host)
        times.append(time.monotonic() - start)
        time.sleep(0.2)
    return statistics.median(times), max(times)


def flood(tenant, sender, stop, sent):
    for batch in itertools.takewhile(lambda _: not stop.is_set(), itertools.count()):
        at = time.time() - 86_400 + batch
        send(tenant, [flow(at, f"10.{sender}.{n % 200}.5", f"10.9.0.{n % 7}", 443) for n in range(5_000)], sender % 3)
        sent.append(5_000)


def run(cluster):
    cluster.start()
    quiet, noisy = Tenant(cluster, "quiet"), Tenant(cluster, "noisy")
    cluster.run("tenants", "set", "noisy", "--records-per-second", 10**9)
    alone, stop, sent = latencies(quiet, "alone"), threading.Event(), []
    senders = [threading.Thread(target=flood, args=(noisy, it, stop, sent)) for it in range(9)]
    start = time.monotonic()
    for sender in senders:
        sender.start()
    flooded = latencies(quiet, "flooded")
    stop.set()
    for sender in senders:
        sender.join()
    print(f"median and worst latency: {alone} alone, {flooded} beside {sum(sent) / (time.monotonic() - start):.0f} records/s")
    for name in NODES:
        cluster.kill(name)
        cluster.start_node(name)
    time.sleep(15)
    before = megabytes(cluster)
    for number in range(IDLE_TENANTS):
        cluster.run("tenants", "add", f"idle-{number}")
    time.sleep(45)
    cpu = cpu_seconds(cluster)
    time.sleep(30)
    added = megabytes(cluster) - before
    print(f"{IDLE_TENANTS} idle tenants add {added:.0f} MB to {before:.0f}; the node uses {(cpu_seconds(cluster) - cpu) / 30:.0%} of a core")
    if IS_OPTIMIZED:
        assert flooded[1] - alone[0] <= 1 and added <= 200, (alone, flooded, added)
