"""Builds log records at given Unix times."""

import json
import time


def utc(at):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(at))


def process(at, host, user, command, parent="cmd.exe"):
    program = command.split()[0]
    return json.dumps({
        "EventTime": utc(at), "Hostname": host, "EventID": 1, "SourceName": "Microsoft-Windows-Sysmon",
        "Channel": "Microsoft-Windows-Sysmon/Operational", "User": f"CORP\\{user}",
        "Image": f"C:\\Windows\\System32\\{program}", "OriginalFileName": program, "CommandLine": command,
        "ParentImage": f"C:\\Windows\\System32\\{parent}",
    })


def ssh(at, host, outcome, user, address):
    return f"{utc(at)} {host} sshd[7]: {outcome} password for {user} from {address} port 40001 ssh2"


def guesses(at, host, user, address, count=40):
    return [ssh(at + n, host, "Failed", user, address) for n in range(count)]


def flow(at, source, target, port, state="SF", sent=3000):
    return json.dumps({
        "ts": at, "uid": "C1", "id.orig_h": source, "id.orig_p": 40001, "id.resp_h": target,
        "id.resp_p": port, "proto": "tcp", "conn_state": state,
        "orig_bytes": 0 if state == "S0" else sent, "resp_bytes": 0 if state == "S0" else 5000,
    })


def sweep(at, source, network, port=445):
    return [flow(at + n / 10, source, f"{network}.{n}", port, "S0") for n in range(1, 120)]


def send(cluster, lines, node=0):
    for start in range(0, len(lines), 5000):
        cluster.call("POST", "/api/v1/logs", "\n".join(lines[start:start + 5000]).encode() + b"\n", node=node)
