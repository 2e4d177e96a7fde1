"""Chromium reports how long the console's pages take, after a full load and after a form."""

import json
import re
import urllib.request
from typing import Any

from harness import OPENER, Cluster, require, until

# These keep Chromium from contacting its vendor's servers. Its sandbox does not work for root.
FLAGS = ["--headless", "--no-sandbox", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-sync",
         "--disable-background-networking", "--disable-component-update",
         "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"]


def webdriver(method: str, url: str, body: object = None) -> Any:
    request = urllib.request.Request(url, body and json.dumps(body).encode(), method=method)
    return json.load(OPENER.open(request, timeout=90))["value"]


def reports(cluster: Cluster) -> int:
    metrics = cluster.call("GET", "/metrics").decode()
    count = re.search(r'watchfire_console_page_seconds_count\{page="/incidents"\} (\d+)', metrics)
    return int(count[1]) if count else 0


def run(cluster: Cluster) -> None:
    require("chromedriver")
    cluster.start(names=["eu-1"])
    cluster.attack("ws1")
    link = cluster.call("POST", "/api/v1/links", {"name": "ann", "role": "analyst"})["link"]

    driver = f"http://127.0.0.1:{cluster.spare_ports[0]}"
    cluster.spawn("chromedriver", f"--port={cluster.spare_ports[0]}")
    until("the driver is ready", lambda: webdriver("GET", f"{driver}/status")["ready"])
    capabilities = {"alwaysMatch": {"goog:chromeOptions": {"args": FLAGS}}}
    session = f"{driver}/session/" + webdriver("POST", f"{driver}/session", {"capabilities": capabilities})["sessionId"]

    def script(code: str) -> Any:
        return webdriver("POST", f"{session}/execute/sync", {"script": code, "args": []})

    try:
        webdriver("POST", f"{session}/url", {"url": cluster.url() + link})
        until("the user is signed in", lambda: script("return !!document.querySelector('#nav')"))
        webdriver("POST", f"{session}/url", {"url": f"{cluster.url()}/incidents?q=host:ws1"})
        until("the load is reported", lambda: reports(cluster) == 1)

        script("document.querySelector('#default-filter button').click()")
        until("the form is reported", lambda: reports(cluster) == 2)
        assert "This is your default filter" in script("return document.body.innerText")
    finally:
        webdriver("DELETE", session)
