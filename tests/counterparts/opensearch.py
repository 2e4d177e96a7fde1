"""The Elasticsearch channel against a real OpenSearch, whose directory is in OPENSEARCH_HOME."""

import json
import os
import shutil

from harness import OPENER, until


def run(cluster):
    if "OPENSEARCH_HOME" not in os.environ:
        raise RuntimeError("OPENSEARCH_HOME is not set")
    home = shutil.copytree(os.environ["OPENSEARCH_HOME"], cluster.dir / "opensearch")
    (home / "plugins").mkdir(exist_ok=True)
    user = {}
    # OpenSearch refuses to run as root.
    if os.geteuid() == 0:
        cluster.dir.chmod(0o711)
        user = {"user": "nobody"}
        for path in [home, *home.rglob("*")]:
            shutil.chown(path, **user)
    http, transport = cluster.spare_ports[:2]
    settings = [f"http.port={http}", f"transport.port={transport}", "discovery.type=single-node",
                "cluster.routing.allocation.disk.threshold_enabled=false"]
    env = cluster.env | {"OPENSEARCH_HOME": str(home), "OPENSEARCH_JAVA_OPTS": "-Xms512m -Xmx512m"}
    cluster.spawn(home / "bin/opensearch", *(f"-E{it}" for it in settings), env=env, **user)
    cluster.start()
    url = f"http://127.0.0.1:{http}"
    until("OpenSearch starts", lambda: OPENER.open(url), 300)
    cluster.run("notify", "add", "siem", "elastic", url, "--key", "a:b", "--index", "findings", "--internal")
    cluster.attack("ws1")
    until("the finding is indexed", lambda: json.load(OPENER.open(url + "/findings/_count?q=ws1"))["count"] == 1)
