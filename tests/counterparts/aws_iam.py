"""Contains IAM users, roles and access keys in moto, through the real AWS CLI."""

import logging
import os
import time
from datetime import datetime

import boto3
from botocore.client import BaseClient
from harness import Cluster, require
from moto.server import ThreadedMotoServer
from playbook_runs import activate_samples, expect_run, set_up_responses, undo

ACCOUNT = "123456789012"


def run(cluster: Cluster) -> None:
    require("aws")
    port = cluster.spare_ports[0]
    logging.getLogger("werkzeug").setLevel(logging.ERROR)
    ThreadedMotoServer("127.0.0.1", port, verbose=False).start()
    endpoint = f"http://127.0.0.1:{port}"
    iam = boto3.client("iam", "us-east-1", endpoint_url=endpoint,
                       aws_access_key_id="id", aws_secret_access_key="key")

    for name in ("jmerckle", "responder", "backup", "reader"):
        iam.create_user(UserName=name)
    iam.create_role(RoleName="deploy", Path="/ci/", AssumeRolePolicyDocument="{}")
    own_key = iam.create_access_key(UserName="responder")["AccessKey"]
    # The integration must prefer its own key to that of the node, which may read a bucket.
    node_key = iam.create_access_key(UserName="reader")["AccessKey"]
    cluster.env |= {
        "AWS_ACCESS_KEY_ID": node_key["AccessKeyId"],
        "AWS_SECRET_ACCESS_KEY": node_key["SecretAccessKey"],
        "AWS_CONFIG_FILE": os.devnull,
        "AWS_SHARED_CREDENTIALS_FILE": os.devnull,
    }

    cluster.start()
    activate_samples(cluster, "deny-in-iam", "revoke-iam-sessions", "deactivate-access-key")
    set_up_responses(cluster, f"""
        site.safety.accounts = ["{iam.get_user(UserName='backup')['User']['UserId']}"]
        site.categories.iam = ["iam"]
        [site.actuators.iam]
        type = "aws_iam"
        endpoint = "{endpoint}"
        credentials.access_key_id = "{own_key['AccessKeyId']}"
        credentials.secret_access_key = "{own_key['SecretAccessKey']}"
    """)

    check_user_of_finding(cluster, iam)
    check_role_sessions(cluster, iam)
    check_access_key(cluster, iam)
    check_refusals(cluster, iam)


def check_user_of_finding(cluster: Cluster, iam: BaseClient) -> None:
    cluster.call("POST", "/api/v1/logs", {
        "eventTime": "2026-12-22T05:00:00Z",
        "eventSource": "cloudtrail.amazonaws.com",
        "eventName": "StopLogging",
        "sourceIPAddress": "203.0.113.9",
        "userIdentity": {"type": "IAMUser", "arn": f"arn:aws:iam::{ACCOUNT}:user/jmerckle"},
    })
    cluster.settle()
    finding = f"--finding={cluster.finding('jmerckle')['id']}"
    denial = expect_run(cluster, "deny in iam", finding, "all access denied")
    revocation = expect_run(cluster, "revoke iam sessions", finding, "user/jmerckle revoked")

    # Each run removes only its own policy.
    undo(cluster, revocation)
    [name] = iam.list_user_policies(UserName="jmerckle")["PolicyNames"]
    policy = iam.get_user_policy(UserName="jmerckle", PolicyName=name)["PolicyDocument"]
    assert policy["Statement"] == [{"Effect": "Deny", "Action": "*", "Resource": "*"}], policy
    undo(cluster, denial)
    assert not iam.list_user_policies(UserName="jmerckle")["PolicyNames"]


def check_role_sessions(cluster: Cluster, iam: BaseClient) -> None:
    started = time.time()
    session = f"arn:aws:sts::{ACCOUNT}:assumed-role/deploy/job-7"
    revocation = expect_run(cluster, "revoke iam sessions", f"--set=principal={session}", "deploy/job-7 revoked")

    [name] = iam.list_role_policies(RoleName="deploy")["PolicyNames"]
    [statement] = iam.get_role_policy(RoleName="deploy", PolicyName=name)["PolicyDocument"]["Statement"]
    cutoff = datetime.fromisoformat(statement["Condition"]["DateLessThan"]["aws:TokenIssueTime"])
    assert started < cutoff.timestamp() <= time.time() + 30, statement
    role_id = iam.get_role(RoleName="deploy")["Role"]["RoleId"]
    assert statement["Condition"]["StringEquals"] == {"aws:userid": f"{role_id}:job-7"}, statement

    undo(cluster, revocation)
    assert not iam.list_role_policies(RoleName="deploy")["PolicyNames"]


def create_key(iam: BaseClient, user: str) -> str:
    return iam.create_access_key(UserName=user)["AccessKey"]["AccessKeyId"]


def check_access_key(cluster: Cluster, iam: BaseClient) -> None:
    def statuses() -> list[str]:
        return [key["Status"] for key in iam.list_access_keys(UserName="jmerckle")["AccessKeyMetadata"]]

    create_key(iam, "jmerckle")
    stolen = create_key(iam, "jmerckle")
    deactivation = expect_run(cluster, "deactivate access key", f"--set=key={stolen}", "disabled")
    assert statuses() == ["Active", "Inactive"]
    undo(cluster, deactivation)
    assert statuses() == ["Active", "Active"]


def check_refusals(cluster: Cluster, iam: BaseClient) -> None:
    for account, reason in {
        f"arn:aws:iam::{ACCOUNT}:root": "built-in system account",
        "arn:aws:iam::999999999999:user/jmerckle": "has no IAM user or role",
        f"arn:aws:iam::{ACCOUNT}:user/backup": "is protected",
        f"arn:aws:iam::{ACCOUNT}:user/responder": "signs in with it",
        "jmerckle": "use the ARN",
    }.items():
        expect_run(cluster, "deny in iam", f"--set=principal={account}", reason)
    expect_run(cluster, "deactivate access key", f"--set=key={create_key(iam, 'backup')}", "is protected")

    for user in iam.list_users()["Users"]:
        assert not iam.list_user_policies(UserName=user["UserName"])["PolicyNames"]
