"""The authorization code flow against `oidc-provider`, for each method of client authentication."""

import http.cookiejar
import json
import subprocess
import urllib.error
import urllib.parse
import urllib.request

from harness import NODES, OPENER, require, until

PROVIDER = """
const [port, clients] = process.argv.slice(1);
import(require.resolve("oidc-provider")).then(({ default: Provider }) =>
  new Provider(`http://127.0.0.1:${port}`, {
    clients: JSON.parse(clients),
    claims: { profile: ["preferred_username", "groups"] },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, preferred_username: sub, groups: ["soc"] }) }),
  }).listen(port, "127.0.0.1"));
"""
METHODS = ["client_secret_basic", "client_secret_post", "client_secret_basic"]


def run(cluster):
    require("node")
    if subprocess.run(["node", "-e", 'require.resolve("oidc-provider")'], capture_output=True, check=False).returncode:
        raise RuntimeError("oidc-provider is not in NODE_PATH")
    port, secret = cluster.spare_ports[0], cluster.write("secret", "a+b c\n")
    clients = [{"client_id": name, "client_secret": "a+b c", "token_endpoint_auth_method": METHODS[node],
                "redirect_uris": [cluster.url(node) + "/sign-in"]} for node, name in enumerate(NODES)]
    cluster.spawn("node", "-e", PROVIDER, port, json.dumps(clients))
    until("the provider listens", lambda: OPENER.open(f"http://127.0.0.1:{port}/jwks"))
    cluster.start(lambda name: f'[api.openid]\nissuer = "http://127.0.0.1:{port}"\nclient_id = "{name}"\n'
                               f'client_secret = "{secret}"\n[[api.openid.groups]]\nname = "soc"\nrole = "analyst"\n'
                               '[[api.openid.groups]]\nname = "soc"\nrole = "responder"\ntenants = ["acme"]\n')
    for tenant in ["acme", "globex"]:
        cluster.run("tenants", "add", tenant)
    for node in range(2):
        browser, user = sign_in(cluster.url(node))
        assert user["role"] == "analyst"
        assert [role(browser, f"{cluster.url(node)}/t/{it}") for it in ["acme", "globex"]] == ["responder", None]
    browser, _ = sign_in(cluster.url() + "/t/acme")
    assert [role(browser, cluster.url() + it) for it in ["", "/t/default", "/t/globex"]] == ["responder", None, None]
    assert "follow their groups" in cluster.try_run("tenants", "grant", user["name"], "--role", "admin", "globex").stderr
    cluster.run("access", "lock", user["name"])
    until("the provider's lock applies in the tenant", lambda: role(browser, cluster.url()) is None)


def role(browser, url):
    try:
        return json.load(browser.open(url + "/api/v1/me"))["role"]
    except urllib.error.HTTPError as error:
        assert error.code in (401, 403)
        return None


def sign_in(url):
    cookies = urllib.request.HTTPCookieProcessor(http.cookiejar.CookieJar())
    browser = urllib.request.build_opener(urllib.request.ProxyHandler({}), cookies)
    page = browser.open(url + "/api/v1/openid")
    for form in [b"prompt=login&login=ann&password=x", b"prompt=consent"]:
        page = browser.open(page.url, form)
    # The page at the redirect URI submits the code to the tenant in which the sign-in began.
    assert f'action="{urllib.parse.urlsplit(url).path}/do/sign-in"' in page.read().decode()
    returned = dict(urllib.parse.parse_qsl(urllib.parse.urlsplit(page.url).query))
    body = json.dumps({"code": returned["code"], "state": returned["state"]}).encode()
    request = urllib.request.Request(url + "/api/v1/sessions", body, {"Content-Type": "application/json"})
    return browser, json.load(browser.open(request))
