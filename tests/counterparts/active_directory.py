"""Disables accounts in a real Samba domain controller, which serves only LDAP, on loopback."""

import hashlib
import re
import shutil
import ssl
import subprocess
from pathlib import Path

from harness import Cluster, require, until
from playbook_runs import activate_samples, expect_run, set_up_responses, undo

PASSWORD = "Test-pass-1"
USERS = "CN=Users,DC=c137,DC=local"


class Domain:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        self.dir = cluster.dir / "samba"
        self.config = self.dir / "etc/smb.conf"
        # Samba's ports are fixed, so concurrent tests differ in their address instead.
        self.address = f"127.1.{cluster.port // 256}.{cluster.port % 256}"

    def provision(self) -> None:
        settings = {
            "interfaces": f"{self.address}/8",
            "bind interfaces only": "yes",
            "vfs objects": "dfs_samba4 acl_xattr xattr_tdb",
            "pid directory": self.dir,
            "ncalrpc dir": self.dir / "rpc",
            "log file": self.dir / "log",
        }
        self.config.parent.mkdir(parents=True)
        self.config.touch()
        self.tool("domain", "provision", f"--targetdir={self.dir}", "--realm=C137.LOCAL", "--domain=C137",
                  "--host-name=dc1", f"--host-ip={self.address}", "--server-role=dc", "--dns-backend=NONE",
                  *(f"--option={name}={value}" for name, value in settings.items()))

    def start(self) -> str:
        """Starts the server, and returns the fingerprint of its certificate."""
        samba = Path(shutil.which("samba"))
        command = [samba, "--interactive", "--model=single", "-s", self.config, "--option=server services=ldap"]
        prefix = samba.resolve().parents[1]
        if prefix != Path("/usr"):
            # An unpacked Samba still loads its modules from /usr, so it gets its own view of that.
            [modules] = prefix.glob("lib/*/samba")
            overlay = 'mount -t overlay overlay -o "lowerdir=$0:$1" "$1" && shift && exec "$@"'
            installed = "/usr" / modules.relative_to(prefix)
            command = ["unshare", "--mount", "sh", "-c", overlay, modules, installed, *command]
        self.cluster.spawn(*command, stdin=subprocess.PIPE)

        certificate = until("Samba listens", lambda: ssl.get_server_certificate((self.address, 636), timeout=10))
        return hashlib.sha256(ssl.PEM_cert_to_DER_cert(certificate)).hexdigest()

    def tool(self, *arguments: str) -> str:
        result = subprocess.run(["samba-tool", *arguments, "-s", self.config],
                                capture_output=True, text=True, timeout=300, check=False)
        assert result.returncode == 0, result.stderr
        return result.stdout

    def attribute(self, user: str, name: str) -> str:
        return re.search(f"^{name}: (.*)", self.tool("user", "show", user), re.MULTILINE)[1]


def run(cluster: Cluster) -> None:
    require("samba", "samba-tool")
    domain = Domain(cluster)
    domain.provision()
    for user in ("ricksanchez", "responder", "backup", "reader"):
        domain.tool("user", "add", user, PASSWORD)
    domain.tool("group", "addmembers", "Account Operators", "responder")
    domain.tool("user", "rename", "ricksanchez", "--upn=rick@c137.local")
    domain.tool("user", "setexpiry", "ricksanchez", "--noexpiry")
    domain.tool("user", "rename", "Administrator", "--samaccountname=boss")
    pin = domain.start()

    config = f"""
        tls."{domain.address}:636".pin = "{pin}"
        [site]
        safety.accounts = ["{domain.attribute('backup', 'objectSid')}"]
        categories.directory = ["corp"]
        [site.actuators.corp]
        type = "active_directory"
        url = "ldaps://{domain.address}"
        domain = "c137.local"
        netbios_name = "C137"
        user = "responder@c137.local"
        password = "{PASSWORD}"
    """
    cluster.start()
    activate_samples(cluster, "disable-account")
    set_up_responses(cluster, config)

    check_names(cluster, domain)
    check_refusals(cluster)
    check_account_of_finding(cluster)
    check_overlapping_runs(cluster, domain)
    check_undo_after_rename(cluster, domain)

    for wrong_config, reason in {
        config.replace(PASSWORD, "wrong"): "check `user` and `password`",
        config.replace(pin, "0" * 64): "not the pinned certificate",
        config.replace("responder@", "reader@"): "insufficientAccessRights",
    }.items():
        set_up_responses(cluster, wrong_config)
        disable(cluster, "rick@c137.local", reason)
    check_rights(cluster, domain)


def check_rights(cluster: Cluster, domain: Domain) -> None:
    """The integration signs in as `reader`, who at first may change nobody."""
    checked = cluster.try_run("respond", "check")
    assert checked.returncode == 1 and "administrators cannot be disabled" in checked.stdout, checked

    domain.tool("group", "addmembers", "Domain Admins", "reader")
    assert "corp: ready" in cluster.run("respond", "check")


def disable(cluster: Cluster, account: str, expected: str) -> str:
    return expect_run(cluster, "disable account", f"--set=principal={account}", expected)


def check_names(cluster: Cluster, domain: Domain) -> None:
    def flags() -> int:
        return int(domain.attribute("ricksanchez", "userAccountControl"))

    before = flags()
    for name in (r"C137\RickSanchez", "ricksanchez@C137.LOCAL", "rick@c137.local",
                 f"CN=ricksanchez,{USERS}", domain.attribute("ricksanchez", "objectSid")):
        disabling = disable(cluster, name, '"ricksanchez" disabled')
        assert flags() == before + 2, name
        undo(cluster, disabling)
        assert flags() == before, name


def check_refusals(cluster: Cluster) -> None:
    for account, reason in {
        "ricksanchez": "names no domain",
        "backup": "is protected",
        "boss": "built-in system account",
        f"CN=krbtgt,{USERS}": "built-in system account",
        f"CN=responder,{USERS}": "signs in with it",
        "DC1$": "domain controller",
        r"DESKTOP-1\ricksanchez": "not in the domain",
        "ricksanchez@other.example": "has no account",
        "rick*": "has no account",
    }.items():
        disable(cluster, account, reason)


def check_account_of_finding(cluster: Cluster) -> None:
    cluster.call("POST", "/api/v1/logs", {
        "EventID": 1102, "Channel": "Security", "Provider_Name": "Microsoft-Windows-Eventlog",
        "Computer": "desktop1", "@timestamp": "2026-12-22T05:00:00Z",
        "SubjectDomainName": "C137", "SubjectUserName": "ricksanchez",
    })
    cluster.settle()
    finding = f"--finding={cluster.finding('desktop1')['id']}"
    undo(cluster, expect_run(cluster, "disable account", finding, '"ricksanchez" disabled'))


def check_overlapping_runs(cluster: Cluster, domain: Domain) -> None:
    before = domain.attribute("ricksanchez", "userAccountControl")
    first = disable(cluster, "rick@c137.local", '"ricksanchez" disabled')
    second = disable(cluster, r"C137\ricksanchez", "already disabled")
    undo(cluster, first)
    assert domain.attribute("ricksanchez", "userAccountControl") != before

    undo(cluster, second)
    undo(cluster, first)
    assert domain.attribute("ricksanchez", "userAccountControl") == before


def check_undo_after_rename(cluster: Cluster, domain: Domain) -> None:
    before = domain.attribute("ricksanchez", "userAccountControl")
    disabling = disable(cluster, "rick@c137.local", '"ricksanchez" disabled')
    domain.tool("user", "rename", "ricksanchez", "--samaccountname=pickle")
    undo(cluster, disabling)
    assert domain.attribute("pickle", "userAccountControl") == before
