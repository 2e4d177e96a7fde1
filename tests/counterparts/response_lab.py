"""Attacks that real nftables and moto can stop, in a network namespace that has only loopback.

Each attack finds out for itself whether it still gets through, so containment is not taken on
Watchfire's word.
"""

import ctypes
import json
import os
import socket
import subprocess
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from queue import SimpleQueue
from typing import Any
from urllib.request import Request

import boto3
from botocore.exceptions import ClientError
from harness import OPENER, Cluster, until
from records import send, ssh, utc

CLONE_NEWNET = 0x40000000
BYSTANDER = "203.0.113.250"
ALLOW_ALL = {"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Action": "*", "Resource": "*"}]}


def isolate(cluster: Cluster) -> None:
    """Moves this process and its future children into a new network namespace."""
    libc = ctypes.CDLL(None, use_errno=True)
    if libc.unshare(CLONE_NEWNET) != 0:
        raise OSError(ctypes.get_errno(), "a network namespace needs root")
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    # On loopback, this makes every address of the network usable as a source.
    subprocess.run(["ip", "address", "add", "203.0.113.254/24", "dev", "lo"], check=True)

    for environment in (os.environ, cluster.env):
        environment.update(no_proxy="*", AWS_EC2_METADATA_DISABLED="true", AWS_CONFIG_FILE=os.devnull,
                           AWS_SHARED_CREDENTIALS_FILE=os.devnull)


def can_connect(source: str) -> bool:
    """The kernel completes the handshake within the call, so a busy machine causes no timeout."""
    with socket.create_server(("127.0.0.1", 0)) as server:
        try:
            socket.create_connection(server.getsockname(), 0.3, (source, 0)).close()
        except TimeoutError:
            return False
    return True


@contextmanager
def shipper(cluster: Cluster, node: int) -> Iterator[SimpleQueue]:
    """Sends a queue's records in the background, so that acknowledgements do not slow the attack."""
    log: SimpleQueue = SimpleQueue()
    is_open = True

    def ship() -> None:
        while is_open:
            send(cluster, [log.get() for _ in range(log.qsize())], node)
            time.sleep(0.02)

    with ThreadPoolExecutor() as pool:
        shipping = pool.submit(ship)
        try:
            yield log
        finally:
            is_open = False
        shipping.result()


class Cloud:
    """moto, which checks each call against the caller's IAM policies."""

    def __init__(self, cluster: Cluster) -> None:
        port = cluster.spare_ports[0]
        self.url = f"http://127.0.0.1:{port}"
        cluster.spawn("moto_server", "-H", "127.0.0.1", "-p", port)
        until("moto listens", lambda: OPENER.open(f"{self.url}/moto-api/"))

        self.admin = self.client({"AccessKeyId": "setup", "SecretAccessKey": "setup"})
        self.admin = self.client(self.add_user("administrator"))
        key = self.add_user("responder")
        cluster.env.update(AWS_ACCESS_KEY_ID=key["AccessKeyId"], AWS_SECRET_ACCESS_KEY=key["SecretAccessKey"])
        # The body is the number of further calls that moto accepts unchecked.
        OPENER.open(Request(f"{self.url}/moto-api/reset-auth", b"0", {"Content-Type": "text/plain"}))

    def client(self, key: dict[str, str]) -> Any:
        return boto3.client("iam", endpoint_url=self.url, region_name="us-east-1",
                            aws_access_key_id=key["AccessKeyId"], aws_secret_access_key=key["SecretAccessKey"])

    def add_user(self, name: str) -> dict[str, str]:
        """Creates a user who may do anything, and returns their access key."""
        self.admin.create_user(UserName=name)
        self.admin.put_user_policy(UserName=name, PolicyName="all", PolicyDocument=json.dumps(ALLOW_ALL))
        return self.admin.create_access_key(UserName=name)["AccessKey"]


class BreakIn:
    """An address guesses an SSH password, logs on and stays connected."""

    playbook = "block address"

    def __init__(self, number: int) -> None:
        self.entity = f"203.0.113.{number}"
        self.number = number
        self.steps = ["Failed"] * 30 + ["Accepted"]

    def record(self, step: str) -> str:
        return ssh(time.time(), f"gate{self.number}", step, f"user{self.number}", self.entity)

    def gets_through(self) -> bool:
        assert can_connect(BYSTANDER)
        return can_connect(self.entity)


class StolenKey:
    """An IAM user's access key stops CloudTrail, creates a key for another user, publishes a disk,
    and then keeps calling AWS. It takes these three tactics to confirm an intrusion."""

    playbook = "deny in iam"

    def __init__(self, cloud: Cloud, number: int) -> None:
        self.entity = f"developer{number}"
        self.client = cloud.client(cloud.add_user(self.entity))
        self.steps = ["StopLogging", "CreateAccessKey", "ModifySnapshotAttribute"]

    def record(self, step: str) -> str:
        service, parameters = {
            "StopLogging": ("cloudtrail", {"name": "audit"}),
            "CreateAccessKey": ("iam", {"userName": "backup"}),
            "ModifySnapshotAttribute": ("ec2", {"createVolumePermission": {"add": {"items": [{"group": "all"}]}}}),
        }[step]
        return json.dumps({
            "eventTime": utc(time.time()), "eventSource": f"{service}.amazonaws.com", "eventName": step,
            "sourceIPAddress": "198.51.100.9", "requestParameters": parameters,
            "userIdentity": {"type": "IAMUser", "userName": self.entity, "accessKeyId": f"key-of-{self.entity}",
                             "arn": f"arn:aws:iam::123456789012:user/{self.entity}"},
        })

    def gets_through(self) -> bool:
        try:
            self.client.list_groups()
        except ClientError as error:
            if error.response["Error"]["Code"] != "AccessDenied":
                raise
            return False
        return True


Attack = BreakIn | StolenKey
