"""Channels behind tinyproxy, with private certificates, and to syslog-ng, SMTP and mocked services."""

import base64
import glob
import hashlib
import json
import os
import ssl
import subprocess

from aiosmtpd.controller import Controller
from aiosmtpd.smtp import AuthResult
from harness import Service, cleared, failures, require, until


def certificate(cluster, name, version=1):
    """Creates a self-signed certificate for a wrong name, as appliances ship them."""
    extensions = "-extfile " + cluster.write("v3.conf", "keyUsage=digitalSignature\n").name if version == 3 else ""
    for command in [f"req -new -newkey rsa:2048 -nodes -subj /CN={name} -keyout {name}.key -out {name}.csr",
                    f"x509 -req -in {name}.csr -key {name}.key -out {name}.pem {extensions}"]:
        subprocess.run(["openssl", *command.split()], cwd=cluster.dir, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(cluster.dir / f"{name}.pem", cluster.dir / f"{name}.key")
    return context, hashlib.sha256(ssl.PEM_cert_to_DER_cert((cluster.dir / f"{name}.pem").read_text())).hexdigest()


def add(cluster, name, *arguments):
    cluster.run("notify", "add", name, *arguments, "--internal", "--replace")
    return cluster.try_run("notify", "test", name)


def check_proxy_and_certificates(cluster, tls, pin):
    # Only 127.0.0.1 bypasses the proxy.
    service = Service(host="127.0.0.2", tls=tls)
    assert pin in add(cluster, "slack", "slack", service.url).stderr
    assert "not the pinned" in add(cluster, "slack", "slack", service.url, "--pin", "0" * 64).stderr
    assert add(cluster, "slack", "slack", service.url, "--pin", pin).returncode == 0
    assert f"CONNECT 127.0.0.2:{service.server_port}" in (cluster.dir / "proxy.log").read_text()
    mutual, _ = certificate(cluster, "mutual")
    mutual.verify_mode, mutual.maximum_version = ssl.CERT_REQUIRED, ssl.TLSVersion.TLSv1_2
    certificate(cluster, "soc", version=3)
    mutual.load_verify_locations(cluster.dir / "soc.pem")
    arguments = ["slack", "slack", Service(tls=mutual).url, "--authorities", "mutual.pem"]
    assert add(cluster, *arguments).returncode != 0
    client = ["--client-certificate", "soc.pem", "--client-key", "soc.key"]
    result = add(cluster, *arguments, *client)
    assert result.returncode == 0, result.stderr


def check_mail(cluster, tls, pin, tokens):
    received = []

    class Handler:
        async def auth_XOAUTH2(self, _, arguments):
            return AuthResult(success=b"user=w@corp.example\1auth=Bearer t0ken" in base64.b64decode(arguments[1]))

        async def handle_DATA(self, _, session, __):
            received.append(session.host_name)
            return "250 OK"

    port = cluster.spare_ports[1]
    Controller(Handler(), "127.0.0.1", port, tls_context=tls, auth_required=True, ready_timeout=60).start()
    arguments = ["mail", "mail", "soc@corp.example", "--from", "w@corp.example", "--server", f"127.0.0.1:{port}",
                 "--user", "w@corp.example", "--token-url", tokens.url + "/token", "--client-id", "a",
                 "--client-secret", "b"]
    refusal = add(cluster, *arguments, "--pin", "0" * 64).stderr
    assert "not the pinned" in refusal, refusal
    assert add(cluster, *arguments, "--pin", pin).returncode == 0
    assert received == ["corp.example"]


def check_jira(cluster):
    def respond(path, body):
        if path.endswith("/search"):
            label = json.loads(body)["jql"].split('"')[-2]
            return 200, {"issues": [{"key": "SOC-1"} for it in jira.bodies(label) if "issuetype" in it]}
        return 200, {"transitions": [{"id": "11", "name": "Start"}, {"id": "31", "name": "Done"}]}

    jira = Service(respond)
    cluster.run("notify", "add", "jira", "jira", jira.url, "--project", "SOC", "--token", "pat", "--data-center",
                "--field", 'customfield_1={"value":"x"}', "--transition", "done", "--internal")
    cluster.call("POST", "/api/v1/logs", "\n".join(failures("10.0.0.66")).encode())
    _, headers, body = until("an issue", lambda: [it for it in jira.requests if it[0] == "/rest/api/2/issue"])[0]
    assert headers["authorization"] == "Bearer pat" and json.loads(body)["fields"]["customfield_1"] == {"value": "x"}
    # A replay must not make the channel forget that the issue is still open.
    cluster.run("notify", "pause", "jira")
    cluster.run("notify", "replay", "jira", "--since", "1h")
    for incident in cluster.call("GET", "/api/v1/incidents"):
        cluster.call("PATCH", f"/api/v1/incidents/{incident['id']}", {"status": "closed", "reason": "true_positive"})
    cluster.run("notify", "resume", "jira")
    assert json.loads(until("the transition", lambda: jira.bodies('"transition"'))[0]) == {"transition": {"id": "31"}}


def check_actuator(cluster, tls, pin):
    """Debian's CrowdSec predates allowlists, so this server is a mock."""
    crowdsec = Service(lambda *_: (200, {"token": "t", "allowlisted": True, "reason": "office"}), "127.0.0.2", tls)
    cluster.run("respond", "setup", "--allow-incomplete", cluster.write("response.toml", (
        f'[site.actuators.bans]\ntype = "crowdsec"\nurl = "{crowdsec.url}"\nmachine = "w"\npassword = "p"\n'
        f'[site.categories]\nfirewall = ["bans"]\n[site.safety]\noperators = ["192.0.2.1"]\n'
        f'[tls."127.0.0.2:{crowdsec.server_port}"]\npin = "{pin}"\n')))
    cluster.run("playbook", "publish", cluster.write("block.json", cluster.run("playbook", "sample", "block-address")))
    cluster.run("playbook", "activate", "block address", 1)
    assert cluster.try_run("respond", "run", "block address", "--set", "address=203.0.113.7").returncode == 1
    [run] = cluster.call("GET", "/api/v1/responses")["runs"]
    until("the ban is refused", lambda: "allowlist (office)" in cluster.run("respond", "show", run["id"]))
    assert f"CONNECT 127.0.0.2:{crowdsec.server_port}" in (cluster.dir / "proxy.log").read_text()


def respond(path, _):
    return 200, {"access_token": "t0ken", "expires_in": 3600} if path.endswith("/token") else {}


def run(cluster):
    require("tinyproxy", "syslog-ng", "openssl")
    proxy, _, syslog = cluster.spare_ports[:3]
    config = f'Port {proxy}\nListen 127.0.0.1\nBasicAuth ann pw\nLogFile "{cluster.dir}/proxy.log"\nLogLevel Connect\n'
    cluster.spawn("tinyproxy", "-d", "-c", cluster.write("proxy.conf", config))
    config = (f'@version: 3.38\nlog {{ source {{ network(ip(127.0.0.1) port({syslog}) flags(no-parse)); }};\n'
              f'destination {{ file("{cluster.dir}/siem.log"); }}; }};\n')
    # Set if syslog-ng was unpacked instead of installed.
    libraries = os.environ.get("SYSLOG_NG_LIBRARIES", "")
    modules = [f"--module-path={path}" for path in glob.glob(f"{libraries}/[0-9]*") if libraries]
    cluster.spawn("syslog-ng", "-F", "--no-caps", *modules, "-f", cluster.write("ng.conf", config),
                  "-R", cluster.dir / "ng.state", "-p", cluster.dir / "ng.pid", "-c", cluster.dir / "ng.ctl",
                  env=cluster.env | {"LD_LIBRARY_PATH": libraries})
    cluster.start(f'[proxy]\nurl = "http://ann:pw@127.0.0.1:{proxy}"\nbypass = []\n')
    tls, pin = certificate(cluster, "appliance")
    hook, azure, splunk, others = Service(), Service(respond), Service(), Service(respond)
    check_proxy_and_certificates(cluster, tls, pin)
    check_mail(cluster, *certificate(cluster, "relay", version=3), others)

    add(cluster, "pager", "pagerduty", "key", "--url", others.url)
    assert [json.loads(body)["event_action"] for body in others.bodies("routing_key")] == ["trigger", "resolve"]

    siem = "/api/integrations/siem"
    for body in [
        {"platform": "qradar", "exportFormat": "leef", "endpoint": f"127.0.0.1:{syslog}", "plain": True},
        {"platform": "splunk", "exportFormat": "cef", "endpoint": splunk.url, "token": "hush-1", "batchSize": 1},
        {"platform": "sentinel", "endpoint": azure.url, "authority": azure.url, "rule": "dcr-1", "tenant": "t",
         "clientId": "c", "token": "hush-2"},
    ]:
        cluster.call("POST", siem, body | {"internal": True})
    assert "`token`" in cluster.request("POST", siem, {"platform": "splunk", "endpoint": "https://a"})[2]["detail"]
    name = cluster.call("POST", "/api/webhooks/register", {
        "url": hook.url, "events": ["finding.created"], "authentication": {"type": "bearer", "token": "hush-3"},
        "filters": {"severity": "medium"}, "batchSize": 10, "internal": True})["name"]
    cluster.run("notify", "pause", name)
    cluster.settle()
    hosts = ["pc1.corp", "pc2.corp", "pc3.corp"]
    cluster.call("POST", "/api/v1/logs", "\n".join(json.dumps(cleared(it)) for it in hosts).encode())

    cluster.settle()
    assert len(splunk.bodies("CEF:0")) == 3
    until("syslog-ng has one line each", lambda: [
        line.count("LEEF:") for line in (cluster.dir / "siem.log").read_text().splitlines()] == [1, 1, 1])
    assert azure.bodies("pc3.corp")
    path, headers, _ = azure.requests[-1]
    assert path == "/dataCollectionRules/dcr-1/streams/Custom-Watchfire_CL?api-version=2023-01-01"
    assert headers["authorization"] == "Bearer t0ken" and len(azure.bodies("client_credentials")) == 1

    def delivered():
        return [item["data"]["entity"]["name"] for body in hook.bodies("") for item in json.loads(body)["data"]]

    assert not hook.requests
    cluster.call("POST", f"/api/v1/notify/targets/{name}/resume")
    cluster.settle()
    assert sorted(delivered()) == hosts
    assert len(hook.requests) == 1 and hook.requests[0][1]["authorization"] == "Bearer hush-3"
    cluster.run("notify", "replay", name, "--since", "1h")
    cluster.settle()
    assert sorted(delivered()) == sorted(hosts * 2)
    cluster.call("PATCH", f"/api/v1/findings/{cluster.finding('pc1')['id']}", {"status": "closed"})
    cluster.settle()
    assert len(splunk.bodies("CEF:0")) == 4
    assert len(delivered()) == 6
    assert "hush" not in cluster.run("audit")
    check_jira(cluster)
    check_actuator(cluster, tls, pin)
