"""Runs Debian's servers as they are packaged, and checks what `detect` finds in their logs.

Each case gets a disposable view of the machine with a layer from `install-services`, its own
processes, and only a loopback interface, which has the addresses of the server and all clients.
"""

import importlib
import json
import os
import subprocess
import sys
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass
from pathlib import Path

from harness import until

SERVER, OWNER, ATTACKER = "192.0.2.1", "198.51.100.20", "203.0.113.9"
WORKSTATION, INFECTED, PROXY = "10.1.0.20", "10.1.0.66", "10.1.0.2"
PASSWORD = "right-password"
GUESSES = 24
GUESSING_SEVERITIES = ["Low", "Medium", "High"]
CASE_SECONDS = 240

MACHINE = f"""
    for directory in etc usr var; do
        mkdir $directory $directory.work
        mount -t overlay overlay /$directory \\
            -o lowerdir=$LAYER/$directory:/$directory,upperdir=$directory,workdir=$directory.work
    done
    mount -t tmpfs -o mode=755 tmpfs /run
    mkdir /run/lock dev
    find /var/log -type f ! -name wtmp -delete

    mount -t tmpfs -o mode=755 tmpfs dev
    cp -a /dev/null /dev/zero /dev/random /dev/urandom /dev/tty /dev/fd /dev/std* /dev/net dev
    mkdir -m 1777 dev/shm dev/pts
    mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
    ln -s pts/ptmx dev/ptmx
    mount --move dev /dev

    hostname srv1
    echo '127.0.0.1 localhost\n{SERVER} srv1.example.com srv1' >/etc/hosts
    echo 'nameserver 127.0.0.9' >/etc/resolv.conf
    ip link set lo up
    for address in {SERVER} {OWNER} {ATTACKER} {WORKSTATION} {INFECTED} {PROXY}; do
        ip address add $address dev lo
    done

    useradd --home-dir /var/ann --create-home --shell /bin/sh ann
    echo ann:{PASSWORD} | chpasswd
    sed -i /imklog/d /etc/rsyslog.conf
    rsyslogd
"""


@dataclass
class Case:
    name: str
    # The script that configures and starts the server.
    start: str
    # The port that it then listens on.
    port: int | None
    # Uses the server, and makes the assertions.
    story: Callable
    # Files in /var/log. Each entry must be enough on its own, and may name several files.
    logs: list[str]
    layer: str = "main"


def shell(script, check=True, **variables):
    """Returns whether the script succeeded. Its output goes to a file, which daemons may keep open."""
    with open("output", "a") as output:
        result = subprocess.run(["sh", "-ec", script], env=os.environ | variables, stdin=subprocess.DEVNULL,
                                stdout=output, stderr=output, timeout=90, check=check)
    return result.returncode == 0


def configure(path, *lines):
    """Returns a script that appends lines to a file."""
    return "\n".join([f"cat >>{path} <<'END'", *lines, "END\n"])


def come_from(address):
    """Makes `address` the source of all further connections to the server."""
    shell(f"ip route replace local {SERVER} dev lo table local src {address}")


def watchfire(*arguments):
    result = subprocess.run([os.environ["WATCHFIRE"], *arguments], capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stderr
    return result.stdout


def paths(logs):
    return [f"/var/log/{name}" for name in logs.split()]


def incidents(logs):
    return json.loads(watchfire("detect", "--no-state", "--output=json", *paths(logs)))["incidents"]


def assert_quiet(case):
    for logs in case.logs:
        until(f"{logs} are written", lambda: all(Path(path).stat().st_size for path in paths(logs)))
        assert not (found := incidents(logs)), f"{logs}: {[incident['title'] for incident in found]}"


def assert_reported(case, party, *severities):
    def is_expected(incident):
        return incident["severity"] in severities and party in [named["name"] for named in incident["parties"]]

    # Servers and rsyslog write some lines after they have answered.
    for logs in case.logs:
        until(f"{logs}: {severities} incident of {party}", lambda: any(map(is_expected, incidents(logs))), 30)


def log_on(client, source, user, passwords):
    """Runs the script `client` for all passwords at once, because servers delay each refusal."""
    def attempt(password):
        is_admitted = shell(client, check=False, NAME=user, PASSWORD=password, SOURCE=source)
        assert is_admitted == (password == PASSWORD), f"{user} with {password}"

    come_from(source)
    with ThreadPoolExecutor(8) as pool:
        list(pool.map(attempt, passwords))


def wrong_passwords(count):
    return [f"wrong-{number}" for number in range(count)]


def guessing(client, shows_logon=True):
    """The owner mistypes and logs on. Then a stranger guesses the password."""
    def story(case):
        log_on(client, OWNER, "ann", wrong_passwords(2))
        log_on(client, OWNER, "ann", [PASSWORD])
        assert_quiet(case)

        log_on(client, ATTACKER, "ann", wrong_passwords(GUESSES))
        log_on(client, ATTACKER, "ann", [PASSWORD])
        assert_reported(case, ATTACKER, *(["Critical"] if shows_logon else GUESSING_SEVERITIES))

    return story


def spraying(client):
    """A stranger tries accounts that do not exist, and then finds one."""
    def story(case):
        come_from(ATTACKER)
        with ThreadPoolExecutor(8) as pool:
            for number in range(GUESSES):
                pool.submit(shell, client, check=False, NAME=f"name{number}", PASSWORD="wrong", SOURCE=ATTACKER)
        assert_reported(case, ATTACKER, *GUESSING_SEVERITIES)

        log_on(client, ATTACKER, "ann", [PASSWORD])
        assert_reported(case, ATTACKER, "Critical")

    return story


def run_cases(cluster, module):
    """Runs the `CASES` of a module, or only those whose names contain the variable CASE."""
    layers = Path(os.environ.get("WATCHFIRE_SERVICES", "missing"))
    assert layers.is_dir(), "the servers are not installed; `.ci/run counterparts` installs them"

    def has_passed(case):
        directory = cluster.dir / case.name.replace(" ", "-").replace(",", "")
        directory.mkdir()
        variables = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LAYER": str(layers / case.layer),
                     "WATCHFIRE": os.environ["WATCHFIRE"], "XDG_STATE_HOME": str(directory)}
        # The end of the namespace's first process ends every daemon.
        command = ["unshare", "--mount", "--net", "--uts", "--ipc", "--pid", "--kill-child", "--mount-proc",
                   "timeout", str(CASE_SECONDS), sys.executable, "-B", __file__, module, case.name]
        result = subprocess.run(command, cwd=directory, env=variables, capture_output=True, text=True, check=False)

        print(f"{case.name}: {'failed' if result.returncode else 'passed'}", flush=True)
        if result.returncode:
            print((directory / "output").read_text(errors="replace")[-700:], result.stderr[-300:], flush=True)
        return result.returncode == 0

    cases = [case for case in sys.modules[module].CASES if os.environ.get("CASE", "") in case.name]
    with ThreadPoolExecutor(3) as pool:
        assert all(list(pool.map(has_passed, cases)))


def main(module, name):
    case = next(case for case in importlib.import_module(module).CASES if case.name == name)
    shell(MACHINE)
    shell(case.start)
    if case.port:
        until("the server listens", lambda: shell(f"ss -Hlntu sport = {case.port} | grep -q .", check=False), 40)
    case.story(case)


if __name__ == "__main__":
    main(*sys.argv[1:])
