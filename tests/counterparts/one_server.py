"""Follows `docs/guides/one-server.md` from the `.deb`, with real systemd, rsyslog and nftables."""

import base64
import json
import os
import re
import shutil
import subprocess
import uuid
from pathlib import Path

from harness import HERE, Cluster, require
from machines import Machine, Network, private_network
from manual import example

ATTACKER = "203.0.113.7"
COPY = "/var/lib/watchfire-journal/journal.json"
CONSOLE = "https://192.0.2.10:8300"
CURL = "curl --silent --show-error --fail --cacert console.pem"
HAS_INCIDENT = f"watchfire incidents list | grep -F {ATTACKER}"
CHECKSUMS = "sha256sum /etc/watchfire*/*"


def guide(heading: str, replacements: dict[str, str] | None = None) -> str:
    return example("guides/one-server.md", heading, replacements or {})


def find(pattern: str, text: str) -> str:
    found = re.search(pattern, text)
    assert found, text
    return found[1]


def wait_for_events(server: Machine, text: str, count: int) -> None:
    server.wait_for(f"""watchfire search '"{text}" | count' --output csv | grep -w ^{count}""")


def check_refusals(server: Machine) -> None:
    server.run("dpkg --install watchfire_*.deb")
    server.refuses("runuser -u nobody watchfire setup", "needs root")
    server.refuses("unshare --mount sh -c 'mount -t tmpfs none /run; watchfire setup'",
                   "needs systemd")
    server.refuses("watchfire setup --address https://siem", "expected a host name")
    server.refuses("watchfire setup --syslog-port 8300", "choose another with --syslog-port")
    server.refuses("touch /etc/watchfire/eu-1.toml; watchfire setup", "another installation")
    assert server.run("rm /etc/watchfire/eu-1.toml; ls /etc/watchfire") == ""
    server.refuses("watchfire setup --join wrong", "token")
    server.refuses("mkdir /etc/watchfire-admin; watchfire setup --join wrong", "token")
    server.run("rmdir /etc/watchfire-admin.1")


def install(server: Machine, sender: Machine) -> None:
    # A directory in the way of a temporary file interrupts `setup` before and after it has
    # written the configuration.
    for obstacle in ["/etc/watchfire/server.toml.new", "/etc/systemd/system/watchfire-journal.service.new"]:
        server.refuses(f"mkdir {obstacle}; watchfire setup", "exists")
        server.run(f"rmdir {obstacle}")
    server.run("test -s /etc/watchfire-admin.1/ca.key")

    server.refuses("chown watchfire /etc/watchfire/setup.json; watchfire setup", "owned by root")
    server.run("chown root /etc/watchfire/setup.json")

    server.run("logger written before setup")
    link = find(f"({CONSOLE}/\\S+)", server.run(guide("Install")))
    assert "_HOSTNAME" in server.run("watchfire search '* | head 1'")
    shutil.copy(server.path("/etc/watchfire/console.pem"), sender.path("/srv"))
    sender.run(f"{CURL} '{link}'")
    wait_for_events(server, "written before setup", 1)
    assert f"{CONSOLE}/" in server.run(guide("Sign in"))
    assert "no incidents yet" in server.run("watchfire incidents list")
    assert "journal.json" not in server.run("watchfire cluster status")
    assert "secrets" in server.run("watchfire vault status")
    server.refuses("runuser -u nobody watchfire incidents list", "with `sudo`")
    assert "needs `sudo`" in server.try_run("runuser -u nobody watchfire indicators list").stdout
    server.refuses("runuser -u watchfire cat /etc/watchfire-admin/ca.key", "Permission denied")

    before = server.run(CHECKSUMS)
    server.refuses("watchfire setup --console-port 9000", "nothing was changed")
    server.refuses("watchfire setup --address other.example.net", "nothing was changed")
    assert "Keeping the existing" in server.run("watchfire setup")
    assert server.run(CHECKSUMS) == before

    server.run("rm /etc/watchfire/console.pem; watchfire setup")
    shutil.copy(server.path("/etc/watchfire/console.pem"), sender.path("/srv"))
    sender.run(f"{CURL} {CONSOLE}/livez")


def check_sources(server: Machine) -> None:
    """Checks that machines with only routine logs are listed as healthy."""
    server.wait_for("watchfire search '* | count by host' | grep -w web1")
    key = server.run("watchfire access key sources --role admin").split()[0]
    request = f"{CURL} --header 'Authorization: Bearer {key}' {CONSOLE}/api/v1/sources"
    server.wait_for(f"cd /etc/watchfire; {request} | grep -F host:web1")
    sources = server.run(f"cd /etc/watchfire; {request}")
    assert "degraded" not in sources, sources


def explain_as_suggested(server: Machine) -> None:
    line = "Jan  1 10:00:%g gate sshd[1]: Failed password for root from 198.51.100.9 port 4000 ssh2"
    server.run(f"seq --format '{line}' 10 59 > auth.log")
    home = "XDG_STATE_HOME=/srv/state"
    for options in ["--state 'case 1'", ""]:
        summary = server.run(f"{home} watchfire detect auth.log {options}")
        command = find("(watchfire explain .* --state.*)", summary)
        assert "198.51.100.9" in server.run(f"{home} {command}")


def block_and_undo(server: Machine, sender: Machine) -> None:
    assert "--never-block" in server.run("watchfire setup --allow-blocking")
    for _ in range(2):
        allowed = server.run(guide("Allow blocking"))
        assert "Blocking is ready" in allowed and CONSOLE not in allowed, allowed
    server.refuses("watchfire setup --allow-blocking --never-block 10.0.0.1", "already configured")
    own = server.try_run("watchfire respond run 'block address' --set address=192.0.2.77")
    assert "operators" in own.stdout, own.stdout

    connect = f"{CURL} --connect-timeout 2 --interface {ATTACKER} {CONSOLE}/livez"
    sender.run(f"ip address add {ATTACKER}/32 dev eth0")
    sender.wait_for(connect)

    run_id = find(r"run (\S+) started", server.run(guide("Block the attacker")))
    server.wait_for(f"nft list ruleset | grep -F {ATTACKER}")
    sender.refuses(connect, "(28)")  # a timeout
    server.run(guide("Undo the block", {"RUN": run_id}))
    sender.wait_for(connect)


def unblocking_playbook() -> str:
    playbook = json.loads((HERE.parent.parent / "content/playbooks/block-address.json").read_text())
    playbook |= {"name": "unblock address", "id": f"playbook--{uuid.uuid4()}"}
    delete = {"action": "delete", "target": {"ipv4_net": "__address__:value"}}
    for step in playbook["workflow"].values():
        for command in step.get("commands", []):
            command["content_b64"] = base64.b64encode(json.dumps(delete).encode()).decode()
    return json.dumps(playbook)


def reboot_while_blocking(server: Machine) -> None:
    """Checks that a reboot ends no block, and revives none that was undone or deleted."""
    server.path("/srv/unblock.json").write_text(unblocking_playbook())
    server.run("""watchfire playbook publish unblock.json
        watchfire playbook activate 'unblock address' 1
        watchfire respond run 'block address' --set address=198.51.100.1
        watchfire respond run 'unblock address' --set address=198.51.100.1
        watchfire respond run 'block address' --set address=198.51.100.2""")

    server.crash()
    server.boot()
    server.wait_for("nft list ruleset | grep -F 198.51.100.2")
    rules = server.run("nft list ruleset")
    assert ATTACKER not in rules and "198.51.100.1" not in rules, rules


def fall_behind(server: Machine, text: str) -> None:
    """Logs more than the two files of the journal's copy hold, while the node reads nothing."""
    server.run("systemctl kill --signal STOP watchfire@server")
    server.run(f"""seq --format "{text} %g $(printf %04000d 0)" 2500 | systemd-cat""")
    server.wait_for(f"test -e {COPY}.1 && test $(stat --format %s {COPY}) -ge {4 << 20}")


def catch_up(server: Machine) -> None:
    fall_behind(server, "overdue")
    server.run("systemctl kill --signal CONT watchfire@server")
    wait_for_events(server, "overdue", 2500)
    server.wait_for(f"test ! -e {COPY}.1")


def restart(server: Machine) -> None:
    server.run("systemctl kill --signal KILL watchfire@server; sleep 1; logger written while down")
    wait_for_events(server, "written while down", 1)

    server.crash()
    server.boot()
    server.run("logger written after boot")
    for text in ["written after boot", "written while down", "written before setup"]:
        wait_for_events(server, text, 1)
    server.wait_for(HAS_INCIDENT)

    server.run("journalctl --unit watchfire@server | grep 'is a member'")
    assert "is a member" not in server.run("cat /var/lib/watchfire-journal/*")


def check_archive_disk(server: Machine) -> None:
    server.run("""install -d -o watchfire -g watchfire -m 700 /srv/watchfire-archive
        systemctl restart watchfire@server
        node=$(systemctl show --value --property MainPID watchfire@server)
        nsenter --mount --target $node runuser -u watchfire touch /srv/watchfire-archive/probe""")


def read_previous_boot(server: Machine) -> None:
    """Gives the copier another boot ID, because these machines all have that of their host."""
    drop_in = "/run/systemd/system/watchfire-journal.service.d"
    server.run(f"""systemctl stop watchfire-journal
        logger written during shutdown; journalctl --sync
        cat /proc/sys/kernel/random/uuid > /run/boot_id
        mkdir {drop_in}
        printf '[Service]\\nBindReadOnlyPaths=/run/boot_id:/proc/sys/kernel/random/boot_id\\n' \\
            > {drop_in}/boot.conf
        systemctl daemon-reload; systemctl start watchfire-journal""")
    wait_for_events(server, "written during shutdown", 1)
    server.run(f"rm -r {drop_in}; systemctl daemon-reload; systemctl restart watchfire-journal")


def miss_entries(server: Machine) -> None:
    """Has journald delete unread entries, while the node is stopped and while it is behind."""
    purge = "journalctl --sync; journalctl --rotate; journalctl --vacuum-size 1"
    has_warned = "journalctl --unit watchfire-journal --priority warning | grep 'may be missing'"
    assert server.try_run(has_warned).returncode != 0

    server.run(f"systemctl stop watchfire@server; logger never read; {purge}")
    server.run("systemctl start watchfire@server")
    server.wait_for(has_warned)

    server.run("logger read again")
    wait_for_events(server, "read again", 1)
    fall_behind(server, "purged")
    server.run(purge)
    assert server.try_run(has_warned).returncode != 0
    server.run("systemctl kill --signal CONT watchfire@server")
    server.wait_for(has_warned)

    server.run("logger written after the purge")
    wait_for_events(server, "written after the purge", 1)


def join(server: Machine, machine: Machine, script: str) -> None:
    invitation = server.spawn(guide("Invite a server", {"server-2": machine.name}))
    assert invitation.stdout
    token = next(line.split()[-1] for line in invitation.stdout if "watchfire join" in line)
    machine.run(script.replace("TOKEN", token))
    assert invitation.wait(timeout=60) == 0


def grow(network: Network, server: Machine, package: Path) -> None:
    # Only sealed records are copied to other nodes, by default after 15 minutes.
    server.run(r"printf '[archive]\nseal_secs = 2\n' >> /etc/watchfire/server.toml")
    server.run(guide("Open the first server to the others"))
    second = network.boot("server-2", "192.0.2.11")
    shutil.copy(package, second.path("/srv"))
    join(server, second, guide("Join with the token"))

    # As after `cargo install`: a binary in a home directory, without a unit or a user.
    third = network.boot("server-3", "192.0.2.12")
    shutil.copy(server.path("/usr/bin/watchfire"), third.path("/srv"))
    join(server, third, "mv watchfire ~; umask 077; ~/watchfire setup --join TOKEN")
    server.wait_for(guide("Check the cluster"))
    server.wait_for("watchfire cluster members | grep -c 'server-.*voter' | grep -x 3")

    # The number of its records without a second copy.
    server.wait_for("watchfire cluster status | grep -x 'server-1 *0'")
    server.run("watchfire cluster wait; systemctl stop watchfire@server")
    third.run("logger written on the third")
    wait_for_events(server, "written on the third", 1)
    wait_for_events(server, "Failed password for root", 30)
    server.wait_for(HAS_INCIDENT)
    server.wait_for("watchfire access invite bob")


def uninstall(server: Machine) -> None:
    server.run(guide("Uninstall"))
    assert "Keeping the existing" in server.run(guide("Install"))
    server.wait_for("systemctl is-active watchfire-journal")

    server.run(guide("Uninstall") + guide("Delete the data and keys"))
    assert server.run("find /etc /var/lib -maxdepth 4 -name 'watchfire*'") == ""


def back_up(server: Machine) -> None:
    server.run(example("guides/respond.md", "Give Watchfire an SSH key", {}))
    server.run(example("operations/backup.md", "Back up a single server", {}))


def restore(server: Machine) -> None:
    """Restores the backup on a machine from which everything has been removed."""
    incidents = server.run(example("operations/backup.md", "Restore a single server", {}))
    assert ATTACKER in incidents and "Blocking is ready" in incidents, incidents
    server.run("runuser -u watchfire -- test -r /var/lib/watchfire/.ssh/id_ed25519")
    wait_for_events(server, "Failed password for root", 30)

    server.run("logger written after the restore")
    wait_for_events(server, "written after the restore", 1)


def run(cluster: Cluster) -> None:
    require("systemctl", "rsyslogd", "nft", "curl", "dpkg-shlibdeps", "pgrep")
    packaging = [HERE.parent.parent / "deploy/package", os.environ["WATCHFIRE"], cluster.dir]
    subprocess.run(packaging, check=True)
    [package] = cluster.dir.glob("*.deb")

    with private_network() as network:
        server = network.boot("server", "192.0.2.10")
        sender = network.boot("web1", "192.0.2.50")
        shutil.copy(package, server.path("/srv"))
        check_refusals(server)
        install(server, sender)

        sender.run("systemctl enable --now rsyslog")
        sender.run(guide("Connect rsyslog"))
        check_sources(server)
        sender.run(guide("Simulate an attack"))
        server.wait_for(HAS_INCIDENT)

        explain_as_suggested(server)
        block_and_undo(server, sender)
        reboot_while_blocking(server)
        catch_up(server)
        restart(server)
        check_archive_disk(server)
        read_previous_boot(server)
        miss_entries(server)
        back_up(server)
        grow(network, server, package)
        uninstall(server)
        restore(server)
