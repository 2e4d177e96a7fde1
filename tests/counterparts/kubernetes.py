"""Installs the Helm chart on a real Kubernetes control plane, and runs its pods as processes.

etcd, the API server and the controllers are real. `Kubelet` stands in for the scheduler, the
kubelet and the container runtime. It runs the pods that the controllers create, with these changes:

- /bin/watchfire is the binary under test, and runs as the current user without isolation.
- Volumes are directories, and each mount path is prefixed with a directory of the container.
- Each pod has a loopback address, which replaces its DNS name, 0.0.0.0 and 127.0.0.1.
- Probes run twice a second, and never cause a restart.
"""

import base64
import datetime
import http.client
import json
import os
import re
import shutil
import socket
import ssl
import subprocess
import threading
from pathlib import Path
from typing import Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from harness import HERE, Cluster, cleared, require, until

Json = dict[str, Any]

CHART = HERE.parents[1] / "deploy/helm"
NAMESPACE = "security"
CORE = f"/api/v1/namespaces/{NAMESPACE}"
TOKEN = "test-token"
CONTROLLERS = ("statefulset,deployment,replicaset,job,disruption,serviceaccount,garbagecollector,"
               "pvc-protection")
EU, US, AP = (f"watchfire-{region}-0" for region in ("eu", "us", "ap"))
ADDRESSES = {
    name: f"127.0.78.{n}"
    for n, name in enumerate([EU, US, AP, "watchfire-us-1", "watchfire-ca", "watchfire-found"], 1)
}
DNS_NAME = re.compile(
    rf"(?:(watchfire-\w+-\d+)\.watchfire-nodes|(watchfire-ca))\.{NAMESPACE}\.svc\.cluster\.local"
)


def fetch(address: tuple[str, int], method: str, path: str, body: Json | None = None,
          token: str = "", trust: tuple[str, str] | None = None) -> tuple[int, str]:
    """Sends an HTTPS request. Verifies the server only if `trust` has a CA and a server name."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    if trust:
        context.load_verify_locations(cadata=trust[0])
    else:
        context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
    kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
    headers = {"Content-Type": kind} | ({"Authorization": f"Bearer {token}"} if token else {})
    with context.wrap_socket(socket.create_connection(address, 30),
                             server_hostname=trust and trust[1]) as stream:
        connection = http.client.HTTPConnection(*address)
        connection.sock = stream
        connection.request(method, path, body and json.dumps(body), headers)
        response = connection.getresponse()
        return response.status, response.read().decode()


class ControlPlane:
    def __init__(self, cluster: Cluster) -> None:
        self.cluster = cluster
        client, peer, self.port = cluster.spare_ports[:6:2]
        config = cluster.write("kubeconfig", json.dumps({
            "apiVersion": "v1", "kind": "Config", "current-context": "test",
            "clusters": [{"name": "test", "cluster": {
                "server": f"https://127.0.0.1:{self.port}", "insecure-skip-tls-verify": True}}],
            "users": [{"name": "test", "user": {"token": TOKEN}}],
            "contexts": [{"name": "test", "context": {
                "cluster": "test", "user": "test", "namespace": NAMESPACE}}],
        }))
        config.chmod(0o600)
        self.env = {"PATH": os.environ["PATH"], "HOME": str(cluster.dir), "KUBECONFIG": str(config)}
        cluster.write("tokens", f"{TOKEN},test,1,system:masters\n")
        self.run("openssl", "genrsa", "-out", "accounts.key", "2048")
        etcd, peers = f"http://127.0.0.1:{client}", f"http://127.0.0.1:{peer}"
        self.servers: list[subprocess.Popen] = []
        self.spawn("etcd", f"--listen-client-urls={etcd}", f"--advertise-client-urls={etcd}",
                   f"--listen-peer-urls={peers}", f"--initial-advertise-peer-urls={peers}",
                   f"--initial-cluster=default={peers}")
        self.spawn("kube-apiserver", f"--etcd-servers={etcd}", f"--secure-port={self.port}",
                   "--bind-address=127.0.0.1", "--advertise-address=127.0.0.1", "--cert-dir=certs",
                   "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/24",
                   "--token-auth-file=tokens", "--authorization-mode=RBAC",
                   "--service-account-issuer=test", "--service-account-key-file=accounts.key",
                   "--service-account-signing-key-file=accounts.key")
        until("the API server is ready", lambda: self.request("GET", "/readyz")[0] == 200)
        self.spawn("kube-controller-manager", f"--kubeconfig={config}", "--secure-port=0",
                   "--leader-elect=false", f"--controllers={CONTROLLERS}")

    def spawn(self, *command: str) -> None:
        with open(self.cluster.dir / f"{command[0]}.log", "w") as log:
            self.servers.append(self.cluster.spawn(*command, env=self.env, stdout=log, stderr=log))

    def stop(self) -> None:
        # The API server's graceful shutdown takes up to a minute.
        for server in self.servers:
            server.kill()

    def try_run(self, *command: str | Path) -> subprocess.CompletedProcess:
        return subprocess.run(command, cwd=self.cluster.dir, env=self.env, capture_output=True,
                              text=True, timeout=120, check=False)

    def run(self, *command: str | Path) -> str:
        result = self.try_run(*command)
        assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
        return result.stdout

    def request(self, method: str, path: str, body: Json | None = None) -> tuple[int, str]:
        return fetch(("127.0.0.1", self.port), method, path, body, TOKEN)

    def call(self, method: str, path: str, body: Json | None = None) -> Json:
        status, text = self.request(method, path, body)
        assert status < 300, f"{method} {path}: {status} {text}"
        return json.loads(text)

    def secret(self, name: str) -> dict[str, str]:
        data = self.call("GET", f"{CORE}/secrets/{name}")["data"]
        return {key: base64.b64decode(value).decode() for key, value in data.items()}

    def evict(self, pod: str) -> int:
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": pod}}
        return self.request("POST", f"{CORE}/pods/{pod}/eviction", eviction)[0]


class Container:
    def __init__(self, pod: "Pod", spec: Json) -> None:
        self.pod, self.spec, self.root = pod, spec, pod.dir / "containers" / spec["name"]
        mounts = [mount for mount in spec["volumeMounts"] if "subPath" not in mount]
        paths = "|".join(mount["mountPath"] for mount in mounts)
        self.mount_path = re.compile(rf"(?<![\w/])({paths})\b")
        self.env = {
            it["name"]: it["value"] if "value" in it else self.field(it["valueFrom"]["fieldRef"])
            for it in spec.get("env", [])
        }
        for mount in spec["volumeMounts"]:
            target = self.root / mount["mountPath"][1:]
            target.parent.mkdir(parents=True, exist_ok=True)
            if "subPath" in mount:
                shutil.copy(self.volume(mount["name"]) / mount["subPath"], target)
            else:
                target.symlink_to(self.volume(mount["name"]))

    def field(self, reference: Json) -> str:
        section, key = reference["fieldPath"].split(".")
        return self.pod.manifest[section][key]

    def volume(self, name: str) -> Path:
        volume = next(it for it in self.pod.manifest["spec"]["volumes"] if it["name"] == name)
        api, directory, files = self.pod.api, self.pod.dir / "volumes" / name, {}
        if source := volume.get("persistentVolumeClaim"):
            api.call("GET", f"{CORE}/persistentvolumeclaims/{source['claimName']}")
            directory = api.cluster.dir / "claims" / source["claimName"]
        elif source := volume.get("secret"):
            files = api.secret(source["secretName"])
        elif source := volume.get("configMap"):
            data = api.call("GET", f"{CORE}/configmaps/{source['name']}")["data"]
            files = {key: self.localize(text) for key, text in data.items()}
        if source and "items" in source:
            files = {item["path"]: files[item["key"]] for item in source["items"]}
        directory.mkdir(parents=True, exist_ok=True)
        for path, text in files.items():
            (directory / path).parent.mkdir(exist_ok=True)
            (directory / path).unlink(missing_ok=True)
            (directory / path).write_text(text)
            (directory / path).chmod(source["defaultMode"])
        return directory

    def unmount(self) -> None:
        """Leaves empty mount points behind, as a container runtime does."""
        for mount in self.spec["volumeMounts"]:
            if "subPath" in mount:
                (self.root / mount["mountPath"][1:]).unlink()
                (self.root / mount["mountPath"][1:]).touch()

    def localize(self, text: str) -> str:
        text = self.mount_path.sub(lambda path: f"{self.root}{path[1]}", text)
        text = re.sub(r"0\.0\.0\.0|127\.0\.0\.1", self.pod.address, text)
        return DNS_NAME.sub(lambda name: ADDRESSES[name[1] or name[2]], text)

    def options(self, command: list[str]) -> Json:
        assert command[0] == "/bin/watchfire", f"the image has no {command[0]}"
        return {"args": [os.environ["WATCHFIRE"], *map(self.localize, command[1:])],
                "cwd": self.root / self.spec.get("workingDir", "/")[1:], "env": self.env,
                "stdin": subprocess.DEVNULL}

    def start(self) -> subprocess.Popen:
        command = self.spec["command"] + self.spec["args"]
        command = [re.sub(r"\$\((\w+)\)", lambda name: self.env[name[1]], it) for it in command]
        options = self.options(command)
        return self.pod.api.cluster.spawn(*options.pop("args"), **options)

    def exec(self, command: list[str]) -> subprocess.CompletedProcess:
        return subprocess.run(**self.options(command), capture_output=True, text=True, timeout=90,
                              check=False)

    def endpoint(self, name: str) -> tuple[str, int]:
        port = next(it["containerPort"] for it in self.spec["ports"] if it["name"] == name)
        return self.pod.address, port

    def probe(self, name: str) -> bool:
        probe = self.spec.get(name, {})
        try:
            if action := probe.get("httpGet"):
                assert action["scheme"] == "HTTPS"
                return fetch(self.endpoint(action["port"]), "GET", action["path"])[0] == 200
            if action := probe.get("tcpSocket"):
                socket.create_connection(self.endpoint(action["port"]), 5).close()
        except (OSError, http.client.HTTPException):
            return False
        return True


class Pod(threading.Thread):
    def __init__(self, api: ControlPlane, manifest: Json) -> None:
        super().__init__(daemon=True)
        self.api, self.manifest, metadata = api, manifest, manifest["metadata"]
        self.name, self.dir = metadata["name"], api.cluster.dir / "pods" / metadata["uid"]
        self.role = next(name for name in ADDRESSES if self.name.startswith(name))
        self.address, self.path = ADDRESSES[self.role], f"{CORE}/pods/{self.name}"
        self.deleted, self.is_ready = threading.Event(), False
        self.exit_codes: list[int] = []

    def report(self, phase: str, is_ready: bool = False) -> None:
        status = {"phase": phase, "conditions": [{"type": "Ready", "status": str(is_ready)}]}
        self.api.request("PATCH", f"{self.path}/status", {"status": status})
        self.is_ready = is_ready

    def run(self) -> None:
        binding = {"metadata": {"name": self.name}, "target": {"name": "machine"}}
        self.api.request("POST", f"{self.path}/binding", binding)
        spec = self.manifest["spec"]
        (main,) = spec["containers"]
        if not main["image"].endswith(":missing"):
            for init in spec["initContainers"]:
                container = Container(self, init)
                assert container.start().wait() == 0, f"{self.name}: {init['name']} failed"
                container.unmount()
            self.main = Container(self, main)
            self.run_main()
            while spec["restartPolicy"] == "Always" and not self.deleted.wait(1):
                self.run_main()
            self.report("Failed" if self.exit_codes[-1] else "Succeeded")
        self.deleted.wait()
        uid = self.manifest["metadata"]["uid"]
        options = {"gracePeriodSeconds": 0, "preconditions": {"uid": uid}}
        self.api.request("DELETE", self.path, options)

    def run_main(self) -> None:
        self.process, has_started = self.main.start(), False
        self.report("Running")
        while self.process.poll() is None and not self.deleted.wait(0.5):
            has_started = has_started or self.main.probe("startupProbe")
            if (is_ready := has_started and self.main.probe("readinessProbe")) != self.is_ready:
                self.report("Running", is_ready)
        if self.process.poll() is None:
            self.process.terminate()
        self.is_ready = False
        grace = self.manifest["spec"]["terminationGracePeriodSeconds"]
        self.exit_codes.append(self.process.wait(grace))


class Kubelet(threading.Thread):
    def __init__(self, api: ControlPlane) -> None:
        super().__init__(daemon=True)
        self.api, self.stopped = api, threading.Event()
        self.pods: dict[str, Pod] = {}
        # New pods with these names stay pending.
        self.held: set[str] = set()

    def run(self) -> None:
        while not self.stopped.wait(0.3):
            for manifest in self.api.call("GET", f"{CORE}/pods")["items"]:
                metadata = manifest["metadata"]
                if metadata["uid"] not in self.pods and metadata["name"] not in self.held:
                    pod = self.pods[metadata["uid"]] = Pod(self.api, manifest)
                    pod.start()
                if "deletionTimestamp" in metadata and metadata["uid"] in self.pods:
                    self.pods[metadata["uid"]].deleted.set()

    def stop(self) -> None:
        self.stopped.set()
        self.join()
        for pod in self.pods.values():
            pod.deleted.set()
            if pod.is_ready:
                # No node would be left to take over.
                pod.process.kill()
        for pod in self.pods.values():
            pod.join()

    def history(self, role: str) -> list[Pod]:
        return [pod for pod in list(self.pods.values()) if pod.role == role]

    def ready(self, role: str) -> Pod:
        def find() -> Pod | None:
            pods = self.history(role)
            return next((it for it in pods if it.is_ready and not it.deleted.is_set()), None)

        return until(f"{role} is ready", find)


class Release:
    def __init__(self, cluster: Cluster, api: ControlPlane, kubelet: Kubelet) -> None:
        self.api, self.kubelet = api, kubelet
        ports = {"peer": cluster.port, "api": cluster.port + 1, "renewal": cluster.port + 2}
        self.values = {"ports": ports, "serviceMonitor": {"enabled": True},
                       "extraConfig": "[detection]\nshards = 1\n"}

    def helm(self, *arguments: str) -> subprocess.CompletedProcess:
        values = self.api.cluster.write("values.json", json.dumps(self.values))
        return self.api.try_run("helm", *arguments, "watchfire", CHART, "--values", values)

    def apply(self, verb: str) -> str:
        result = self.helm(verb)
        assert result.returncode == 0 and "PodSecurity" not in result.stderr, result.stderr
        return result.stdout

    def try_exec(self, *arguments: str) -> subprocess.CompletedProcess:
        return self.kubelet.ready("watchfire-ca").main.exec(["/bin/watchfire", *arguments])

    def exec(self, *arguments: str) -> str:
        """Runs an operator command in the CA's pod, and retries it during an election."""
        def attempt() -> str | None:
            result = self.try_exec(*arguments)
            return result.stdout if result.returncode == 0 else None

        return until(f"{arguments} succeeds", attempt)

    def members(self) -> dict[str, int]:
        """Returns the members' IDs, once all are healthy."""
        status = json.loads(self.exec("cluster", "status", "--output", "json"))
        return {name: node["id"] for name, node in status.items()}

    def owners(self) -> set[str]:
        listed = json.loads(self.exec("workload", "list", "--output", "json"))
        return {workload["owner"] for workload in listed["workloads"].values()}

    def site_owner(self, site: str) -> str | None:
        rows = map(str.split, self.exec("site", "list").splitlines())
        return next((row[4] for row in rows if row[:1] == [site]), None)

    def secrets(self) -> list[dict[str, str]]:
        return [self.api.secret(f"watchfire-{name}") for name in ("ca", "vault", "api")]


def service_monitor_definition() -> Json:
    """Returns a minimal CRD, written from the fields that the Prometheus Operator documents."""
    def fields(*required: str, **properties: Json) -> Json:
        return {"type": "object", "required": required, "properties": properties}

    text = {"type": "string"}
    secret = fields("key", name=text, key=text)
    endpoint = fields(port=text, scheme=text | {"enum": ["http", "https"]}, path=text,
                      interval=text, authorization=fields(type=text, credentials=secret),
                      tlsConfig=fields(serverName=text, ca=fields(secret=secret)))
    selector = fields(matchLabels={"type": "object", "additionalProperties": text})
    spec = fields("selector", "endpoints", jobLabel=text, selector=selector,
                  endpoints={"type": "array", "items": endpoint})
    version = {"name": "v1", "served": True, "storage": True,
               "schema": {"openAPIV3Schema": fields("spec", spec=spec)}}
    return {"metadata": {"name": "servicemonitors.monitoring.coreos.com"},
            "spec": {"group": "monitoring.coreos.com", "scope": "Namespaced", "versions": [version],
                     "names": {"kind": "ServiceMonitor", "plural": "servicemonitors"}}}


def prepare_namespace(api: ControlPlane) -> None:
    labels = {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")}
    api.call("POST", "/api/v1/namespaces", {"metadata": {"name": NAMESPACE, "labels": labels}})
    definitions = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions"
    api.call("POST", definitions, service_monitor_definition())
    account = f"{CORE}/serviceaccounts/default"
    until("the controllers run", lambda: api.request("GET", account)[0] == 200)


def check_rendering(release: Release) -> None:
    release.api.run("helm", "lint", "--strict", CHART, "--set", "serviceMonitor.enabled=true")
    rendered = release.helm("template").stdout
    assert "kind: StatefulSet" in rendered
    assert "--found" not in rendered and "kind: Secret" not in rendered
    for value, error in [
        ("vault.seal=none", "/vault/seal"),
        ("replicas=3", "'replicas' not allowed"),
        ("regions[0].name=eu,regions[0].voters=3", "more voters than replicas"),
        ("regions[0].name=eu,regions[1].name=eu", "listed twice"),
    ]:
        assert error in release.helm("template", "--set", value).stderr, value


def check_install(release: Release) -> None:
    api = release.api
    assert "watchfire ca init" in release.helm("install").stderr
    api.cluster.run("ca", "init", "watchfire")
    api.run("kubectl", "create", "secret", "generic", "watchfire-ca", "--from-file", "ca")
    assert "set cluster=watchfire" in release.helm("install", "--set", "cluster=other").stderr
    failed = release.helm("install", "--set", "image.tag=missing", "--timeout", "4s")
    assert "pre-install" in failed.stderr, failed.stderr
    # The next attempt must still found the cluster.
    notes = release.apply("upgrade")
    for name in (EU, US, AP):
        assert release.kubelet.ready(name).main.probe("livenessProbe")
    members = release.members()
    assert set(members) == {EU, US, AP} and members[EU] == 1, members
    assert (release.kubelet.ready(EU).main.root / "run/watchfire/tls/ca.key").read_text() == ""
    invite = re.search(r"wf (access invite .*)", notes)[1].split()
    assert release.exec(*invite).startswith("https://127.0.")
    assert "--role shipper --site eu" in notes, notes


def check_pod_security(release: Release) -> None:
    """Every running pod has passed admission, so this shows that admission can refuse one."""
    spec = release.api.call("GET", f"{CORE}/pods/{EU}")["spec"]
    pod = {"metadata": {"name": "copy"}, "spec": spec}
    release.api.call("POST", f"{CORE}/pods?dryRun=All", pod)
    spec["containers"][0]["securityContext"]["allowPrivilegeEscalation"] = True
    status, text = release.api.request("POST", f"{CORE}/pods?dryRun=All", pod)
    assert status == 403 and "violates PodSecurity" in text, text


def check_ingest(release: Release) -> None:
    key = release.exec("access", "key", "shipper", "--role", "shipper").split()[0]
    trust = (release.api.secret("watchfire-api")["ca.crt"], f"watchfire.{NAMESPACE}.svc")
    address = release.kubelet.ready(EU).main.endpoint("https")
    until("the log is accepted",
          lambda: fetch(address, "POST", "/api/v1/logs", cleared("pc-7"), key, trust)[0] < 300)
    until("the finding is listed", lambda: "pc-7" in release.exec("findings", "list"))


def check_scrape(release: Release) -> None:
    """Scrapes each node as the stored ServiceMonitor describes."""
    api = release.api
    key = release.exec("access", "key", "prometheus", "--role", "viewer").split()[0]
    api.run("kubectl", "create", "secret", "generic", "watchfire-prometheus",
            "--from-file", api.cluster.write("key", key))
    path = f"/apis/monitoring.coreos.com/v1/namespaces/{NAMESPACE}/servicemonitors/watchfire"
    monitor = api.call("GET", path)["spec"]
    (endpoint,) = monitor["endpoints"]

    def select(kind: str, labels: Json) -> list[Json]:
        selector = ",".join(f"{name}%3D{value}" for name, value in labels.items())
        return api.call("GET", f"{CORE}/{kind}?labelSelector={selector}")["items"]

    def read(reference: Json) -> str:
        return api.secret(reference["name"])[reference["key"]]

    (service,) = select("services", monitor["selector"]["matchLabels"])
    assert service["metadata"]["labels"][monitor["jobLabel"]] == "watchfire"
    assert service["spec"]["publishNotReadyAddresses"]
    (port,) = (it for it in service["spec"]["ports"] if it["name"] == endpoint["port"])
    token, tls = read(endpoint["authorization"]["credentials"]), endpoint["tlsConfig"]
    trust = (read(tls["ca"]["secret"]), tls["serverName"])
    names = {pod["metadata"]["name"] for pod in select("pods", service["spec"]["selector"])}
    assert names == {EU, US, AP}
    for name in names:
        request = (release.kubelet.ready(name).main.endpoint(port["targetPort"]), "GET",
                   endpoint["path"], None)
        assert fetch(*request, "", trust)[0] == 401
        until("the node is scraped", lambda it=request: "watchfire_" in fetch(*it, token, trust)[1])


def check_eviction(release: Release) -> None:
    api, kubelet, members = release.api, release.kubelet, release.members()
    until("the site is at home", lambda: release.site_owner("eu") == EU)
    pod = kubelet.ready(EU)
    kubelet.held.add(EU)
    until("the eviction is allowed", lambda: api.evict(EU) == 201)
    assert api.evict(US) == 429, "the budget must refuse a second eviction"
    until("the node has stopped", lambda: pod.exit_codes)
    log = (api.cluster.dir / "programs.log").read_text()
    assert pod.exit_codes == [0] and f"{EU} has handed over its workloads" in log
    until("no workload has stayed", lambda: EU not in release.owners())
    # The founder is normally the leader, so this write needs an election.
    release.exec("cluster", "flag", "maintenance", "eu", "--allow-unknown")
    kubelet.held.clear()
    kubelet.ready(EU)
    assert release.members() == members
    until("the site has returned", lambda: release.site_owner("eu") == EU)


def check_renewal(release: Release) -> None:
    """Restarts a container, but not its pod, with a certificate that is about to expire."""
    pod = release.kubelet.ready(AP)
    file = pod.main.root / f"run/watchfire/tls/{AP}.pem"
    old, now = x509.load_pem_x509_certificate(file.read_bytes()), datetime.datetime.now()
    aged = x509.CertificateBuilder(
        old.issuer, old.subject, old.public_key(), old.serial_number,
        now - datetime.timedelta(80), now + datetime.timedelta(10), list(old.extensions))
    key = release.api.secret("watchfire-ca")["ca.key"].encode()
    signed = aged.sign(serialization.load_pem_private_key(key, None), hashes.SHA256())
    file.write_bytes(signed.public_bytes(serialization.Encoding.PEM))
    pod.process.terminate()
    until("the certificate is renewed", (pod.main.root / "data/node/renewed.pem").exists)


def check_scale_up(release: Release) -> None:
    members = release.members()
    release.values["regions"] = [{"name": "eu"}, {"name": "us", "replicas": 2}, {"name": "ap"}]
    release.apply("upgrade")
    release.kubelet.ready("watchfire-us-1")
    assert release.members() == members | {"watchfire-us-1": 4}
    assert release.exec("cluster", "members").count(" voter ") == 3
    assert len(release.kubelet.history(US)) == 1, "the upgrade must not restart a node"


def check_lost_volume(release: Release) -> None:
    kubelet, old = release.kubelet, release.kubelet.ready(EU)
    kubelet.held.add(EU)
    release.api.call("DELETE", old.path)
    old.join()
    shutil.rmtree(release.api.cluster.dir / f"claims/data-{EU}")
    kubelet.held.clear()
    until("the empty node is refused", lambda: 1 in kubelet.history(EU)[-1].exit_codes)
    release.exec("cluster", "remove", EU)
    kubelet.ready(EU)
    assert release.members()[EU] == 5


def check_key_rotation(release: Release) -> None:
    """Replaces the vault key. The reinstallation then shows that the old one is not needed."""
    names, new = release.members(), os.urandom(32).hex() + "\n"

    def store(keys: str) -> None:
        release.api.call("PATCH", f"{CORE}/secrets/watchfire-vault", {"stringData": {"keys": keys}})
        for name in names:
            release.kubelet.ready(name).main.volume("vault")

    store(new + release.api.secret("watchfire-vault")["keys"])
    release.exec("vault", "rotate")
    assert release.exec("vault", "status").count(" all ") == len(names)
    store(new)


def check_reinstall(release: Release) -> None:
    members = release.members()
    release.api.run("helm", "uninstall", "watchfire")
    until("all pods have stopped", lambda: not release.api.call("GET", f"{CORE}/pods")["items"])
    release.apply("install")
    for name in members:
        release.kubelet.ready(name)
    assert release.members() == members
    assert "region:" not in release.exec("cluster", "flag")
    assert "pc-7" in release.exec("findings", "list")
    release.api.call("DELETE", f"{CORE}/secrets/watchfire-vault")
    assert "restore it" in release.helm("upgrade").stderr


def run(cluster: Cluster) -> None:
    require("helm", "etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "openssl")
    api = ControlPlane(cluster)
    kubelet = Kubelet(api)
    kubelet.start()
    try:
        release = Release(cluster, api, kubelet)
        check_rendering(release)
        prepare_namespace(api)
        check_install(release)
        secrets = release.secrets()
        for check in (check_pod_security, check_ingest, check_scrape, check_eviction, check_renewal,
                      check_scale_up, check_lost_volume):
            check(release)
        assert release.secrets() == secrets
        check_key_rotation(release)
        check_reinstall(release)
        founders = [pod.exit_codes for pod in kubelet.history("watchfire-found") if pod.exit_codes]
        assert founders == [[0]], founders
    finally:
        kubelet.stop()
        api.stop()
