"""The manual's rsyslog and syslog-ng examples, at 5,000 lines a second and across a node's restart."""

import glob
import json
import os
import time

from harness import require, until
from manual import example

LINES_PER_SECOND = 5_000
SHIPPERS = ["rsyslog", "syslog-ng"]


def configuration(cluster, shipper):
    key = cluster.run("access", "key", shipper, "--role", "shipper").split()[0]
    cluster.settle()
    log = cluster.write(f"{shipper}.log", "")
    replacements = {"8300": str(cluster.port + 500), "KEY": key, "/var/log/auth.log": str(log)}
    return example("guides/shippers.md", shipper, replacements)


def start_rsyslog(cluster):
    config = f'global(workDirectory="{cluster.dir}")\n' + configuration(cluster, "rsyslog")
    cluster.spawn("rsyslogd", "-n", "-f", cluster.write("rsyslog.conf", config), "-i", cluster.dir / "rsyslog.pid")


def start_syslog_ng(cluster):
    config = "@version: 3.38\n" + configuration(cluster, "syslog-ng")
    # Set if syslog-ng was unpacked instead of installed.
    libraries = os.environ.get("SYSLOG_NG_LIBRARIES", "")
    modules = [f"--module-path={path}" for path in glob.glob(f"{libraries}/[0-9]*") if libraries]
    cluster.spawn("syslog-ng", "-F", "--no-caps", *modules, "-f", cluster.write("ng.conf", config),
                  "-R", cluster.dir / "ng.state", "-p", cluster.dir / "ng.pid", "-c", cluster.dir / "ng.ctl",
                  env=cluster.env | {"LD_LIBRARY_PATH": libraries})


def write_lines(cluster, seconds):
    for _ in range(10 * seconds):
        stamp = time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())
        for shipper in SHIPPERS:
            with open(cluster.dir / f"{shipper}.log", "a") as log:
                log.write(f"{stamp} web1 cron[7]: shipped-by-{shipper}\n" * (LINES_PER_SECOND // 10))
        time.sleep(0.1)


def assert_archived(cluster, lines):
    def count(shipper):
        return json.loads(cluster.run("search", f'"shipped-by-{shipper}" | count', "--output", "json"))["matched"]

    for shipper in SHIPPERS:
        until(f"{shipper} has delivered {lines} lines", lambda: count(shipper) >= lines)
    cluster.settle()
    assert [count(shipper) for shipper in SHIPPERS] == [lines] * len(SHIPPERS)


def run(cluster):
    require("rsyslogd", "syslog-ng")
    cluster.start(names=["eu-1"])
    start_rsyslog(cluster)
    start_syslog_ng(cluster)

    write_lines(cluster, seconds=2)
    assert_archived(cluster, 2 * LINES_PER_SECOND)

    # These are more lines than either shipper queues by default.
    cluster.nodes["eu-1"].terminate()
    cluster.nodes["eu-1"].wait()
    write_lines(cluster, seconds=3)
    cluster.start_node("eu-1")
    cluster.wait_ready(0)
    assert_archived(cluster, 5 * LINES_PER_SECOND)
