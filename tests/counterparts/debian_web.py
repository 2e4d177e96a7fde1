"""Password guessing and web attacks in the logs of Debian's web servers and proxies."""

from pathlib import Path

from debian import (ATTACKER, OWNER, PASSWORD, PROXY, SERVER, Case, assert_quiet, assert_reported, come_from, configure,
                    guessing, run_cases, shell, spraying, watchfire)

BROWSER = "curl -sS -A 'Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0'"
BASIC = f"{BROWSER} --fail -u $NAME:$PASSWORD http://srv1/private/"
DIGEST = f"{BASIC} --digest"
THROUGH_SQUID = f"{BROWSER} --fail --proxy srv1:3128 --proxy-user $NAME:$PASSWORD http://srv1/"
COMMANDS = [f"/uploads/img1.php?cmd={command}" for command in ["whoami", "id", "cat+/etc/passwd", "uname+-a"]]

# The supposed web shell is a static file.
SITE = f"""
    mkdir /var/www/html/private /var/www/html/uploads
    for page in index.html private/index.html uploads/img1.php; do echo Hello >/var/www/html/$page; done
    htpasswd -bc /etc/passwords ann {PASSWORD}
    echo ann:staff:$(printf ann:staff:{PASSWORD} | md5sum | cut -c-32) >/etc/digests
"""


def request(source, paths, options=""):
    come_from(source)
    shell(f"{BROWSER} {options} " + " ".join(f"'http://srv1{path}'" for path in paths))


def web_shell(case):
    request(OWNER, ["/", "/index.html?page=2", "/favicon.ico", "/private/"] * 3)
    assert_quiet(case)

    request(ATTACKER, COMMANDS)
    assert_reported(case, ATTACKER, "Medium")


def relayed_web_shell(case):
    """A warning leads to the line in the parser that declares the captured header."""
    request(PROXY, COMMANDS, f"-H 'X-Forwarded-For: {ATTACKER}'")
    assert_reported(case, PROXY, "Medium")
    assert "`forwarded_for`" in watchfire("detect", "--no-state", "--output=json", "/var/log/haproxy.log")

    Path("haproxy.yml").write_text(watchfire("parsers", "show", "haproxy").replace("# forwarded_for", "forwarded_for"))
    watchfire("parsers", "add", "haproxy.yml")
    assert_reported(case, ATTACKER, "Medium")


def apache(*settings, kind="Basic", users="/etc/passwords"):
    private = ["<Location /private>", f"AuthType {kind}", "AuthName staff", f"AuthUserFile {users}",
               "Require valid-user", "</Location>"]
    return (SITE + configure("/etc/apache2/conf-enabled/test.conf", *private, *settings)
            + "a2enmod auth_digest; apache2ctl start")


def nginx(*settings, port=80):
    private = "location /private { auth_basic staff; auth_basic_user_file /etc/passwords; }"
    server = ["server {", f"listen {port};", "root /var/www/html;", private, *settings, "}"]
    return SITE + configure("/etc/nginx/conf.d/test.conf", *server) + "rm /etc/nginx/sites-enabled/*; nginx\n"


def haproxy(*settings):
    frontend = ["frontend web", f"bind {SERVER}:80", "default_backend app", *settings]
    backend = ["backend app", "server s1 127.0.0.1:8080"]
    return nginx(port=8080) + configure("/etc/haproxy/haproxy.cfg", *frontend, *backend) + "service haproxy start"


def squid(*settings):
    common = ["auth_param basic program /usr/lib/squid/basic_ncsa_auth /etc/passwords", "acl staff proxy_auth REQUIRED",
              "http_access allow staff", "pinger_enable off"]
    return nginx() + configure("/etc/squid/conf.d/test.conf", *common, *settings) + "squid"


APACHE_LOGS = ["apache2/access.log", "apache2/access.log apache2/error.log"]
NGINX_LOGS = ["nginx/access.log", "nginx/access.log nginx/error.log"]
NGINX_SYSLOG = ["access_log syslog:server=unix:/dev/log;", "error_log syslog:server=unix:/dev/log;"]
# Without its own logs, Debian's site writes to other_vhosts_access.log.
SHARED_LOG = "sed -i /CustomLog/d /etc/apache2/sites-available/000-default.conf\n"
CAPTURES = ["capture request header Host len 64", "capture request header X-Forwarded-For len 64"]

CASES = [
    Case("Apache, basic", apache(), 80, guessing(BASIC), APACHE_LOGS),
    Case("Apache, digest", apache(kind="Digest", users="/etc/digests"), 80, guessing(DIGEST), APACHE_LOGS),
    Case("Apache, unknown names", apache(), 80, spraying(BASIC), APACHE_LOGS),
    Case("Apache, web shell", apache(), 80, web_shell, APACHE_LOGS),
    Case("Apache, virtual hosts", SHARED_LOG + apache(), 80, web_shell, ["apache2/other_vhosts_access.log"]),

    Case("nginx, basic", nginx(), 80, guessing(BASIC), NGINX_LOGS),
    Case("nginx, basic, syslog", nginx(*NGINX_SYSLOG), 80, guessing(BASIC), ["syslog"]),
    Case("nginx, web shell", nginx(), 80, web_shell, NGINX_LOGS),

    Case("HAProxy", haproxy(), 80, web_shell, ["haproxy.log"]),
    Case("HAProxy, CLF", haproxy("option httplog clf"), 80, web_shell, ["haproxy.log"]),
    Case("HAProxy, logs early", haproxy("option logasap", *CAPTURES), 80, web_shell, ["haproxy.log"]),
    Case("HAProxy, behind a proxy", haproxy(*CAPTURES), 80, relayed_web_shell, ["haproxy.log"]),

    Case("Squid", squid(), 3128, guessing(THROUGH_SQUID), ["squid/access.log"]),
    Case("Squid, syslog", squid("access_log syslog:daemon.info"), 3128, guessing(THROUGH_SQUID), ["syslog"]),
    Case("Squid, combined", squid("access_log syslog:daemon.info combined"), 3128, guessing(THROUGH_SQUID), ["syslog"]),
]


def run(cluster):
    run_cases(cluster, __name__)
