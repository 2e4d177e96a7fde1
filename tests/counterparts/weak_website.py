"""Attacks on a deliberately weak site under Apache, PHP and ModSecurity, on loopback only.

Each client names itself in `X-Forwarded-For`, so that the logs show addresses of the internet.
"""

import json
import os
import subprocess
import urllib.parse
import urllib.request
from pathlib import Path

from harness import OPENER, require, until

MODULES = Path("/usr/lib/apache2/modules")
BROWSER = "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0"

QUERY_INJECTION, FORM_INJECTION, SHELL, FILE_THEFT = (f"203.0.113.{n}" for n in range(1, 5))

SEARCH = """<?php
$db = new SQLite3(':memory:');
$db->exec("CREATE TABLE items (name TEXT, price INT); INSERT INTO items VALUES ('lamp', 30), ('desk', 200)");
$rows = @$db->query("SELECT name, price FROM items WHERE name = '" . $_REQUEST['name'] . "'");
while ($rows && $row = $rows->fetchArray()) echo "<p>$row[0] costs $row[1]</p>";
"""
PAGES = {
    "index.php": '<link rel="stylesheet" href="site.css"><a href="search.php">Search</a>',
    "site.css": "p { color: black }",
    "search.php": SEARCH,
    "order.php": SEARCH,
    "editor.php": "<?php echo 'Saved: ', htmlspecialchars($_POST['text']);",
    "manual.php": "<?php @readfile('manuals/' . $_GET['file']);",
    "manuals/lamp.txt": "Switch it on.",
    # It answers as a web shell does, but runs nothing.
    "thumb-cache.php": "<?php echo str_repeat('x', crc32($_POST['z']) % 5000);",
}


def start_apache(cluster, port):
    root = cluster.dir / "site"
    (root / "manuals").mkdir(parents=True)
    for name, text in PAGES.items():
        (root / name).write_text(text)
    cluster.dir.chmod(0o755)

    names = ["mpm_prefork", "authz_core", "remoteip", "unique_id", "security2"]
    modules = "".join(f"LoadModule {name}_module {MODULES}/mod_{name}.so\n" for name in names)
    config = cluster.write("apache.conf", modules + rf"""
        LoadModule php_module {next(MODULES.glob("libphp*.so"))}
        ServerName shop.example
        Listen 127.0.0.1:{port}
        User nobody
        Group nogroup
        PidFile apache.pid
        DocumentRoot {root}
        RemoteIPHeader X-Forwarded-For
        ErrorLog error.log
        CustomLog access.log "%a %l %u %t \"%r\" %>s %O \"%{{Referer}}i\" \"%{{User-Agent}}i\""
        php_admin_value open_basedir {root}
        <FilesMatch \.php$>
            SetHandler application/x-httpd-php
        </FilesMatch>
        SecRuleEngine DetectionOnly
        SecRequestBodyAccess On
        SecStatusEngine Off
        Include /etc/modsecurity/crs/crs-setup.conf
        Include /usr/share/modsecurity-crs/rules/*.conf
    """)
    # Apache ends its whole process group when it stops.
    return cluster.spawn("apache2", "-d", cluster.dir, "-f", config, "-DFOREGROUND", start_new_session=True)


def run(cluster):
    require("apache2", "sqlmap")
    site = f"http://127.0.0.1:{cluster.spare_ports[0]}"
    apache = start_apache(cluster, cluster.spare_ports[0])

    def request(client, path, form=None, referrer=None):
        headers = {"X-Forwarded-For": client, "User-Agent": BROWSER} | ({"Referer": referrer} if referrer else {})
        body = form and urllib.parse.urlencode(form).encode()
        return OPENER.open(urllib.request.Request(site + path, body, headers), timeout=30).read()

    def sqlmap(client, path, *options):
        command = ["sqlmap", "--batch", "--ignore-proxy", "--skip-waf", "--dbms=sqlite", "--technique=BU", "--tables",
                   f"--user-agent={BROWSER}", f"--header=X-Forwarded-For: {client}", "-u", site + path, *options]
        home = {"HOME": str(cluster.dir / client), "XDG_DATA_HOME": str(cluster.dir / client)}
        result = subprocess.run(command, env=os.environ | home, capture_output=True, text=True, timeout=120, check=True)
        assert "| items |" in result.stdout, result.stdout

    until("Apache answers", lambda: request("198.51.100.1", "/index.php"))
    for number, name in enumerate(["lamp", "O'Brien's desk", "desk or lamp", "50% off (new)"] * 5):
        visitor = f"198.51.100.{number + 1}"
        request(visitor, "/index.php")
        request(visitor, "/site.css", referrer=f"{site}/index.php")
        request(visitor, "/search.php?" + urllib.parse.urlencode({"name": name}), referrer=f"{site}/index.php")
        request(visitor, "/order.php", {"name": name}, referrer=f"{site}/search.php")
        request(visitor, "/manual.php?file=lamp.txt", referrer=f"{site}/search.php")
    for words in range(1, 30):
        request("198.51.100.1", "/editor.php", {"text": "A new lamp. " * words}, referrer=f"{site}/editor.php")

    sqlmap(QUERY_INJECTION, "/search.php?name=lamp")
    sqlmap(FORM_INJECTION, "/order.php", "--data=name=lamp")
    for number in range(15):
        request(SHELL, "/thumb-cache.php", {"z": f"Y29tbWFuZA{number}"})
    for depth in range(1, 8):
        for name in ["passwd", "hosts", "group", "shadow", "issue"]:
            path = "../" * depth + f"etc/{name}"
            request(FILE_THEFT, "/manual.php?file=" + "".join(f"%{byte:02x}" for byte in path.encode()))
    apache.terminate()
    apache.wait()

    def attackers(incidents):
        serious = [incident for incident in incidents if incident["severity"] not in ("Informational", "Low")]
        parties = [party for incident in serious for party in incident["parties"]]
        return {party["name"] for party in parties if party["role"] == "attacker"}

    def detect(*logs):
        return attackers(json.loads(cluster.run("detect", "--no-state", "--output=json", *logs))["incidents"])

    everyone = {QUERY_INJECTION, FORM_INJECTION, SHELL, FILE_THEFT}
    # An access log does not show the data of a form.
    assert detect("access.log") >= everyone - {FORM_INJECTION}, detect("access.log")
    assert detect("access.log", "error.log") == everyone, detect("access.log", "error.log")

    cluster.start()
    cluster.run("send", "access.log", "error.log")
    cluster.settle()
    assert attackers(cluster.call("GET", "/api/v1/incidents")) == everyone
