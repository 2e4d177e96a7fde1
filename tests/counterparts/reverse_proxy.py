"""The manual's nginx example: signing in, live pages, streams, `tail` and large uploads."""

import http.client
import json
import os
import ssl
import subprocess

from harness import failures, require, until
from manual import example

CLIENT = "127.0.0.2"


def start_nginx(cluster, port):
    subprocess.run(
        ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "1", "-subj", "/CN=proxy",
         "-addext", "subjectAltName=IP:127.0.0.1", "-addext", "basicConstraints=critical,CA:FALSE",
         "-keyout", "watchfire.key", "-out", "watchfire.pem"],
        cwd=cluster.dir, check=True, capture_output=True)
    server = example("guides/api.md", "nginx", {
        "listen 443": f"listen 127.0.0.1:{port}", "8300": str(cluster.port + 500), "/etc/nginx": str(cluster.dir),
    })
    directories = "".join(f"{kind}_temp_path {cluster.dir}/{kind};\n"
                          for kind in ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"])
    config = (f"daemon off; master_process off; user root; pid {cluster.dir}/nginx.pid;\n"
              f"events {{}}\nhttp {{\naccess_log off;\n{directories}{server}}}\n")
    cluster.spawn("nginx", "-e", "stderr", "-c", cluster.write("nginx.conf", config))


def run(cluster):
    require("nginx", "openssl")
    port = cluster.spare_ports[0]
    cluster.start('[api]\ntrusted_proxies = ["127.0.0.1"]\n', names=["eu-1"])
    start_nginx(cluster, port)
    tls = ssl.create_default_context(cafile=cluster.dir / "watchfire.pem")
    bearer = {"Authorization": f"Bearer {cluster.key}"}

    def request(method, path, headers, body=None):
        connection = http.client.HTTPSConnection("127.0.0.1", port, context=tls, timeout=60, source_address=(CLIENT, 0))
        connection.request(method, path, body, headers)
        return connection.getresponse()

    until("nginx answers", lambda: request("GET", "/readyz", {}).status == 200)

    link = cluster.call("POST", "/api/v1/links", {"name": "ann", "role": "analyst"})["link"].split("#")[1]
    cluster.settle()
    browser = {"Origin": f"https://127.0.0.1:{port}", "Content-Type": "application/json"}
    cookie = request("POST", "/api/v1/sessions", browser, json.dumps({"link": link})).headers["set-cookie"]
    assert cookie.endswith("; Secure"), cookie
    cluster.settle()
    assert f"(from {CLIENT})" in json.dumps(cluster.call("GET", "/api/v1/audit"))

    events = request("GET", "/api/v1/events", bearer)
    page = request("GET", "/live?page=/incidents", {"Cookie": cookie.split(";")[0]})
    with open(cluster.dir / "tail.txt", "w") as printed:
        cluster.spawn(os.environ["WATCHFIRE"], "tail", "--url", f"https://127.0.0.1:{port}", "--ca", "watchfire.pem",
                      stdout=printed, env=cluster.env | {"WATCHFIRE_API_KEY": cluster.key})

    # nginx refuses more than 1 MB by default.
    padding = f"Jan  5 10:00:00 gate1 cron[7]: {'x' * 2_000}\n" * 1_000
    upload = request("POST", "/api/v1/logs", bearer, padding + "\n".join(failures("10.0.0.66")))
    assert upload.status == 200, upload.read()
    for stream in [events, page]:
        assert any(b"10.0.0.66" in line for line in stream)

    # `tail` prints only the findings after it has subscribed.
    hosts = iter(range(1_000))
    until("tail prints a finding",
          lambda: cluster.attack(f"ws{next(hosts)}") or "ws" in (cluster.dir / "tail.txt").read_text())
