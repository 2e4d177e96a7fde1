"""Forecasts that act, and a load ramp under a real Prometheus."""

import json
import random
import re
import time

from harness import HERE, OPENER, Service, require, until
from records import flow, send

HOUR = 3600

# The events per second of one node. It is configured, so that the test does not depend on the machine.
CAPACITY = 300


def metric(cluster, name, node=0):
    text = cluster.call("GET", "/metrics", node=node).decode()
    return float(re.search(rf"^watchfire_{re.escape(name)}(?:{{}})? (.*)", text, re.MULTILINE)[1])


def check_forecast(cluster):
    hook, now, rng = Service(), int(time.time()) // HOUR, random.Random(1)
    cluster.run("notify", "add", "forecasts", "webhook", hook.url, "--internal", "--event", "forecast.*")

    def history(first, last):
        """Every week, the four hours from now on have ten times the usual events."""
        counts = {hour: rng.randint(8, 12) * (10 if (hour - now) % 168 < 4 else 1) for hour in range(first, last)}
        return [flow(hour * HOUR + n * 30, "10.1.0.1", "10.1.0.2", 443) for hour in counts for n in range(counts[hour])]

    def is_forecast():
        return b"until then it triggers nothing" in cluster.call("GET", "/forecast")

    send(cluster, history(now - 60, now))
    until("a forecast within the hour", is_forecast)
    assert metric(cluster, 'forecast_trusted{series="events"}') == 0 and not hook.requests
    send(cluster, history(now - 5 * 168, now - 60))
    event = json.loads(until("a critical window", lambda: hook.bodies('"events"'), 180)[0])["data"]
    assert event["expected"] > 150, event
    until("training is postponed", lambda: metric(cluster, "training_postponed") == 1)
    assert metric(cluster, 'forecast_error_ratio{series="events"}') < 1
    assert metric(cluster, 'forecast_critical_end_timestamp_seconds{series="events"}') > time.time()
    until("the trainer knows", lambda: re.search(r'is_postponed\W+true', cluster.run("actors", "inspect", "eu-1", "node/learning/trainer")))
    until("the page shows its accuracy", lambda: b"can trigger alerts" in cluster.call("GET", "/forecast"))


def start_prometheus(cluster):
    """Starts Prometheus with the shipped files. Only their durations are shortened."""
    deploy, port = HERE.parent.parent / "deploy/prometheus", cluster.spare_ports[0]
    config = (deploy / "prometheus.yml").read_text().replace("15s", "1s")
    cluster.write("prometheus.yml", re.sub(r"127.0.0.1:830(\d)", lambda it: cluster.url(int(it[1]))[7:], config))
    cluster.write("alerts.yml", re.sub(r"for: \d+m", "for: 3s", (deploy / "alerts.yml").read_text()))
    cluster.write("objectives.yml", (deploy / "objectives.yml").read_text())
    cluster.write("watchfire.key", cluster.key)
    cluster.spawn("prometheus", "--config.file=prometheus.yml", f"--web.listen-address=127.0.0.1:{port}")

    def query(expression):
        return json.load(OPENER.open(f"http://127.0.0.1:{port}/api/v1/query?query={expression}"))["data"]["result"]

    until("all nodes are scraped", lambda: len(query("watchfire_nodes_needed")) == 3)
    return lambda: query('ALERTS{alertname="WatchfireCapacityLow",alertstate="firing"}')


def check_ramp(cluster):
    is_firing = start_prometheus(cluster)
    started, sent, rate = time.time(), 0, 0
    while rate < CAPACITY and not is_firing():
        time.sleep(1)
        # The ramp follows the clock, so a slow machine only sends larger batches.
        elapsed = time.time() - started
        rate, due = round(2 * elapsed), round(elapsed ** 2)
        for node in range(3):
            send(cluster, [flow(time.time(), f"10.{node}.0.1", "10.1.0.2", 443)] * (due - sent), node=node)
        sent = due
    print(f"the alert fired at {rate} of {CAPACITY} events per second and node")
    assert 20 < rate < CAPACITY and metric(cluster, "nodes_needed") > metric(cluster, "nodes")
    assert 0 < metric(cluster, "disk_time_until_full_seconds") <= 3650 * 86400


def run(cluster):
    require("prometheus")
    cluster.start(detection=f"capacity = {CAPACITY}")
    check_ramp(cluster)
    check_forecast(cluster)
