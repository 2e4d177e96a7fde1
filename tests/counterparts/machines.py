"""Throw-away machines that run systemd, on a private network. See `install/boot`."""

import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from harness import HERE, until

ENVIRONMENT = {"PATH": "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "HOME": str(Path.home())}
ENDS_WITH_PARENT = ["setpriv", "--pdeathsig", "KILL"]


class Machine:
    def __init__(self, network: "Network", name: str, address: str) -> None:
        self.network = network
        self.name = name
        self.address = address

    def boot(self) -> None:
        cgroup = tempfile.mkdtemp(dir=self.network.cgroup)
        boot = [HERE / "install/boot", self.network.directory / self.name, cgroup]
        self.process = subprocess.Popen([*ENDS_WITH_PARENT, *self.network.enter, *boot])
        self.network.cleanup.callback(self.process.wait)
        self.network.cleanup.callback(self.process.kill)

        init = Path(cgroup, "init.scope/cgroup.procs")
        until(f"systemd on {self.name}", init.read_text)
        parent = str(self.process.pid)
        self.pid = int(subprocess.check_output(["pgrep", "--parent", parent]))
        self.wait_for("systemctl is-active multi-user.target")

        self.network.run(f"ip link add to{self.pid} type veth peer name eth0 netns {self.pid}\n"
                         f"ip link set to{self.pid} master lan up")
        self.run(f"ip address add {self.address}/24 dev eth0\n"
                 "ip link set eth0 up\n"
                 "ip route add default dev eth0")

    def crash(self) -> None:
        self.process.kill()
        self.process.wait()
        until(f"the end of {self.name}", lambda: not Path(f"/proc/{self.pid}/ns/mnt").exists())

    def path(self, path: str) -> Path:
        """Returns the name under which this process finds a file of the machine."""
        return Path(f"/proc/{self.pid}/root" + path)

    def spawn(self, script: str) -> subprocess.Popen[str]:
        enter = ["nsenter", "--target", str(self.pid), "--all"]
        return subprocess.Popen([*enter, "bash", "-ec", f"cd /srv\n{script}"], env=ENVIRONMENT,
                                stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT, text=True)

    def try_run(self, script: str) -> subprocess.CompletedProcess[str]:
        process = self.spawn(script)
        output, _ = process.communicate(timeout=180)
        return subprocess.CompletedProcess(script, process.returncode, output)

    def run(self, script: str) -> str:
        result = self.try_run(script)
        assert result.returncode == 0, f"{self.name}: {script}\n{result.stdout}"
        return result.stdout

    def refuses(self, script: str, message: str) -> None:
        result = self.try_run(script)
        assert result.returncode != 0 and message in result.stdout, result

    def wait_for(self, script: str) -> None:
        until(f"{self.name}: {script}", lambda: self.try_run(script).returncode == 0)


class Network:
    """The namespaces that hold the switch and the disks of all machines."""

    def __init__(self, directory: Path, cleanup: ExitStack) -> None:
        self.directory = directory
        self.cleanup = cleanup
        self.cgroup = Path(tempfile.mkdtemp(prefix="watchfire-", dir=own_cgroup()))
        cleanup.callback(remove_cgroup, self.cgroup)

        holder = cleanup.enter_context(subprocess.Popen(
            ["unshare", "--mount", "--net", "sh", "-c", "echo; exec cat"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        assert holder.stdout and holder.stdout.readline(), "creating namespaces needs root"
        self.enter = ["nsenter", "--target", str(holder.pid), "--mount", "--net"]
        self.run(f"mount -t tmpfs disks {directory}\nip link add lan up type bridge")

    def run(self, script: str) -> None:
        subprocess.run([*self.enter, "sh", "-ec", script], check=True)

    def boot(self, name: str, address: str) -> Machine:
        machine = Machine(self, name, address)
        machine.boot()
        return machine


def own_cgroup() -> str:
    mounts = subprocess.check_output(["findmnt", "-rn", "-t", "cgroup2", "-o", "TARGET"], text=True)
    _, path = Path("/proc/self/cgroup").read_text().split("0::")
    return mounts.split()[0] + path.strip()


def remove_cgroup(cgroup: Path) -> None:
    until("the machines' end", lambda: "populated 0" in (cgroup / "cgroup.events").read_text())
    subprocess.run(["find", cgroup, "-type", "d", "-delete"], check=True)


@contextmanager
def private_network() -> Iterator[Network]:
    with tempfile.TemporaryDirectory() as directory, ExitStack() as cleanup:
        yield Network(Path(directory), cleanup)
