"""librdkafka's mock cluster with control over its faults, and a front that adds TLS and SASL."""

import base64
import ctypes
import hashlib
import hmac
import socket
import socketserver
import struct
import threading
from pathlib import Path

import confluent_kafka

FETCH, SASL_HANDSHAKE, API_VERSIONS, SASL_AUTHENTICATE = 1, 17, 18, 36
UNSUPPORTED_VERSION, AUTHENTICATION_FAILED = 35, 58
USER, PASSWORD = "reader", "correct horse"


class Brokers:
    def __init__(self, count):
        [path] = Path(confluent_kafka.__file__).parents[1].glob("confluent_kafka.libs/librdkafka*")
        library = self.library = ctypes.CDLL(str(path))
        library.rd_kafka_new.restype = library.rd_kafka_mock_cluster_new.restype = ctypes.c_void_p
        library.rd_kafka_mock_cluster_bootstraps.restype = ctypes.c_char_p

        client = library.rd_kafka_new(0, None, None, ctypes.c_size_t(0))
        self.handle = ctypes.c_void_p(library.rd_kafka_mock_cluster_new(ctypes.c_void_p(client), count))
        self.addresses = self.call("cluster_bootstraps").decode().split(",")

    def call(self, name, *arguments):
        """Calls a function of `rdkafka_mock.h`."""
        return getattr(self.library, f"rd_kafka_mock_{name}")(self.handle, *arguments)


def read_frame(stream):
    return stream.read(int.from_bytes(stream.read(4), "big"))


def sized(data, width=4):
    return len(data).to_bytes(width, "big") + data


def authenticate(mechanism):
    """Receives the client's messages, and yields each answer and whether it is the last (RFC 5802)."""
    first = yield
    if mechanism == "PLAIN":
        yield b"" if first.split("\0")[1:] == [USER, PASSWORD] else None, True

    digest = "sha" + mechanism[-3:]
    bare = first.split(",", 2)[2]
    challenge = f"r={bare.split(',r=')[1]}server,s=c2FsdA==,i=4096"
    final, proof = (yield challenge.encode(), False).rsplit(",p=", 1)

    transcript = f"{bare},{challenge},{final}".encode()
    salted = hashlib.pbkdf2_hmac(digest, PASSWORD.encode(), b"salt", 4096)
    client_key = hmac.digest(salted, b"Client Key", digest)
    signature = hmac.digest(hashlib.new(digest, client_key).digest(), transcript, digest)
    is_valid = base64.b64decode(proof) == bytes(a ^ b for a, b in zip(client_key, signature))
    verifier = hmac.digest(hmac.digest(salted, b"Server Key", digest), transcript, digest)
    yield b"v=" + base64.b64encode(verifier) if is_valid else None, True


class SecureFront(socketserver.ThreadingTCPServer):
    """Passes the requests of authenticated clients to the first broker."""

    daemon_threads = True

    def __init__(self, brokers, tls):
        super().__init__(("127.0.0.1", 0), Session)
        self.socket = tls.wrap_socket(self.socket, server_side=True)
        self.broker = tuple(brokers.addresses[0].split(":"))
        self.address = f"127.0.0.1:{self.server_address[1]}"
        brokers.call("broker_set_host_port", 1, b"127.0.0.1", self.server_address[1])
        threading.Thread(target=self.serve_forever, daemon=True).start()


class Session(socketserver.StreamRequestHandler):
    is_authenticated = False

    def handle(self):
        with socket.create_connection(self.server.broker) as upstream:
            self.broker = upstream.makefile("rwb")
            while request := read_frame(self.rfile):
                correlation_id = request[4:8]
                self.wfile.write(sized(correlation_id + self.answer(request)))

    def forward(self, request):
        self.broker.write(sized(request))
        self.broker.flush()
        return read_frame(self.broker)[4:]

    def answer(self, request):
        key, version, _, client_length = struct.unpack_from(">hhih", request)
        body = request[10 + client_length:]

        if key == API_VERSIONS and version > 0:
            return struct.pack(">hi3h", UNSUPPORTED_VERSION, 1, API_VERSIONS, 0, 0)
        if key == API_VERSIONS:
            offers = struct.pack(">6h", SASL_HANDSHAKE, 0, 1, SASL_AUTHENTICATE, 0, 1) + self.forward(request)[6:]
            return struct.pack(">hi", 0, len(offers) // 6) + offers
        if key == SASL_HANDSHAKE:
            self.exchange = authenticate(body[2:].decode())
            next(self.exchange)
            return struct.pack(">hi", 0, 1) + body
        if key == SASL_AUTHENTICATE:
            reply, is_last = self.exchange.send(body[4:].decode())
            self.is_authenticated = is_last and reply is not None
            error = AUTHENTICATION_FAILED if reply is None else 0
            session_lifetime = bytes(8 * version)
            return struct.pack(">hh", error, -1) + sized(reply or b"") + session_lifetime

        assert self.is_authenticated
        return self.forward(request)


class Relay(socketserver.ThreadingTCPServer):
    """One address for several mock clusters in turn, because a mock cannot delete messages."""

    daemon_threads = True

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Relayed)
        self.address = f"127.0.0.1:{self.server_address[1]}"
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def switch_to(self, brokers: Brokers) -> None:
        brokers.call("broker_set_host_port", 1, b"127.0.0.1", self.server_address[1])
        self.broker = tuple(brokers.addresses[0].split(":"))


class Relayed(socketserver.StreamRequestHandler):
    def handle(self) -> None:
        broker = self.server.broker
        with socket.create_connection(broker) as upstream:
            stream = upstream.makefile("rwb")
            while (request := read_frame(self.rfile)) and broker == self.server.broker:
                stream.write(sized(request))
                stream.flush()
                self.wfile.write(sized(read_frame(stream)))
