"""Each way to authenticate to a real NATS server."""

import base64
import binascii
import json
import socket
import subprocess

from cryptography.hazmat.primitives.asymmetric.ed25519 import Ed25519PrivateKey
from harness import cleared, require, until


def encode_nkey(raw):
    return base64.b32encode(raw + binascii.crc_hqx(raw, 0).to_bytes(2, "little")).decode().rstrip("=")


def fill(port, stream):
    """Creates a stream with one record, on a server that is still open to all."""
    with socket.create_connection(("127.0.0.1", port), timeout=10) as server:
        lines = server.makefile()
        server.sendall(b'CONNECT {"verbose":false}\r\nSUB reply 1\r\n')
        create = {"name": stream, "subjects": [stream], "storage": "file"}
        for subject, body in [(f"$JS.API.STREAM.CREATE.{stream}", create), (stream, cleared(stream))]:
            server.sendall(f"PUB {subject} reply {len(json.dumps(body))}\r\n{json.dumps(body)}\r\n".encode())
            assert "error" not in next(line for line in lines if line.startswith("{"))
    return True


def run(cluster):
    require("nats-server", "openssl")
    secret = Ed25519PrivateKey.generate()
    public = encode_nkey(bytes([20 << 3]) + secret.public_key().public_bytes_raw())
    seed = cluster.write("seed", encode_nkey(bytes([149, 0]) + secret.private_bytes_raw()) + "\n")
    word, pem, key = cluster.write("word", "s3/cret\n"), cluster.dir / "tls.pem", cluster.dir / "tls.key"
    subprocess.run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=bus", "-out", pem,
                    "-keyout", key], check=True, capture_output=True)
    password = 'authorization { user: ann, password: "s3/cret" }'
    cases = {
        "byaddress": (password, "ann:s3%2Fcret@", "tls = false"),
        "bypassword": (password, "", f'user = "ann"\npassword = "{word}"\ntls = false'),
        "bytoken": ('authorization { token: "s3/cret" }', "", f'token = "{word}"\ntls = false'),
        "bynkey": (f"authorization {{ users: [{{ nkey: {public} }}] }}", "", f'nkey = "{seed}"'),
        "bycertificate": (f'tls {{ cert_file: "{pem}", key_file: "{key}", ca_file: "{pem}", verify: true }}', "",
                          f'authorities = "{pem}"\ncertificate = "{pem}"\nkey = "{key}"'),
        "refused": (password, "ann:wrong@", "tls = false"),
    }
    config = ""
    for port, (name, (rules, account, settings)) in zip(cluster.spare_ports, cases.items()):
        command = ["nats-server", "-js", "-a", "127.0.0.1", "-p", port, "-sd", cluster.dir / name]
        server = cluster.spawn(*command)
        until("the stream is filled", lambda port=port, name=name: fill(port, name))
        server.terminate()
        server.wait()
        cluster.spawn(*command, "-c", cluster.write(f"{name}.conf", rules + "\n"))
        config += f'[[nats]]\nserver = "nats://{account}127.0.0.1:{port}"\nstream = "{name}"\n{settings}\n'
    cluster.start(config)
    for name in cases.keys() - {"refused"}:
        assert cluster.finding(name)["verdicts"] == 1
    cluster.wait_for_warning("authorization violation")
