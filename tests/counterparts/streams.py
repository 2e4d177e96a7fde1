"""WebSocket channels, named consumers and `watchfire tail`."""

import json
import os
import subprocess

from harness import NODES, failures
from websockets.sync.client import connect


def open_socket(cluster, node=0):
    return connect(cluster.url(node).replace("http", "ws") + "/api/v1/socket", proxy=None,
                   additional_headers={"Authorization": f"Bearer {cluster.key}"})


def receive(socket):
    for _ in range(9):
        if (message := json.loads(socket.recv(60))).get("event") != "ping":
            return message
    raise TimeoutError("only pings arrive")


def exchange(socket, command):
    socket.send(json.dumps(command))
    return receive(socket)


def run(cluster):
    cluster.start()
    cluster.run("notify", "add", "soar", "consumer", "--reader", "admin", "--about", "*.corp")
    cluster.run("notify", "add", "private", "consumer", "--reader", "other")
    with open_socket(cluster) as socket:
        for invalid, expected in [({"colour": 1}, "unknown field"), ({"priority": "urgent"}, "critical"),
                                  ({"consumer": "private"}, "another user")]:
            assert expected in exchange(socket, {"id": "a"} | invalid)["error"]
        exchange(socket, {"id": "net", "type": "network", "priority": "critical", "confirm": True,
                          "filters": [{"field": "class", "operator": "eq", "value": "brute_force"}]})
        cluster.attack("pc1.corp")
        cluster.call("POST", "/api/v1/logs", "\n".join(failures("198.51.100.7")).encode())
        assert receive(socket)["data"]["class"] == "brute_force"

    with open_socket(cluster) as socket:
        first = exchange(socket, {"id": "c", "consumer": "soar"})
        assert exchange(socket, {"do": "ack", "id": "c", "sequence": first["sequence"]})["event"] == "acked"
        cluster.attack("pc2.corp")
        assert receive(socket)["data"]["entity"]["name"] == "pc2.corp"
    cluster.attack("pc3.corp")
    cluster.finding("pc3.corp", node=2)
    for name in NODES:
        cluster.kill(name)
        cluster.start_node(name)
    cluster.settle("--all")

    cluster.env["WATCHFIRE_API_KEY"] = cluster.key
    consume = ["tail", "--url", cluster.url(2), "--consumer", "soar", "--output=ndjson", "--count"]
    names = [json.loads(line)["entity"]["name"] for line in cluster.run(*consume, 2).splitlines()]
    assert sorted(names) == ["pc2.corp", "pc3.corp"]
    tail = cluster.spawn(os.environ["WATCHFIRE"], "tail", "--url", cluster.url(1), "--entity", "pc4", "--count", 1,
                         stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)
    assert "waiting for findings" in tail.stderr.readline()
    cluster.attack("pc4.corp")
    assert "pc4.corp" in tail.communicate(timeout=60)[0] and "pc4.corp" in cluster.run(*consume, 1)
    cluster.env["WATCHFIRE_API_KEY"] = "wrong"
    assert "refused the API key" in cluster.try_run("tail", "--url", cluster.url()).stderr
