"""An HTTP proxy that makes a server on loopback behave like a distant object store: slow, throttled and sometimes unreachable.

Relay (relay.py) works on bytes. This proxy understands requests, so it can answer in a provider's words, and it records them, so that a
test counts round trips and bytes instead of measuring time. Headers pass unchanged, including Host, which keeps signatures valid.
"""

import contextlib
import http.client
import json
import random
import socket
import struct
import threading
import time
import unittest
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from email.message import Message
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any
from urllib.parse import parse_qsl, unquote, urlsplit


@dataclass
class Answer:
    status: int
    body: bytes = b""
    headers: dict[str, str] = field(default_factory=dict)


def xml_error(status: int, code: str, headers: dict[str, str] | None = None) -> Answer:
    body = f"<?xml version='1.0' encoding='UTF-8'?><Error><Code>{code}</Code><Message>The proxy says {code}.</Message></Error>"
    return Answer(status, body.encode(), {"Content-Type": "application/xml", **(headers or {})})


def azure_error(status: int, code: str) -> Answer:
    return xml_error(status, code, {"x-ms-error-code": code})


def json_error(status: int, reason: str) -> Answer:
    error = {"code": status, "message": f"The proxy says {reason}.", "type": reason, "errors": [{"reason": reason}]}
    return Answer(status, json.dumps({"error": error}).encode(), {"Content-Type": "application/json"})


# The answers after which each provider tells clients to try again. The first one is also its answer during an outage.
THROTTLING = {
    "s3": [xml_error(503, "SlowDown"), xml_error(500, "InternalError"), xml_error(400, "ThrottlingException")],
    "gcs": [json_error(503, "backendError"), json_error(429, "rateLimitExceeded"), json_error(408, "requestTimeout")],
    "azure": [azure_error(503, "ServerBusy"), azure_error(500, "OperationTimedOut"), azure_error(500, "InternalError")],
    "catalog": [json_error(503, "ServiceUnavailableException"), json_error(429, "TooManyRequestsException")],
}


@dataclass
class Request:
    method: str
    target: str  # as it was sent
    headers: Message
    body: bytes  # dropped once the request is answered
    uploaded: int = 0  # bytes of the body
    status: int | None = None  # None until it is answered, and after a reset
    fault: str | None = None  # "outage", "throttled", "reset before" or "reset after" (the server acted)
    # Positions in the proxy's order of events. A request whose `began` exceeds another's `ended` may have waited for that one.
    began: int = 0
    ended: int | None = None

    @property
    def path(self) -> str:
        return unquote(urlsplit(self.target).path)

    @property
    def query(self) -> dict[str, str]:
        return dict(parse_qsl(urlsplit(self.target).query, keep_blank_values=True))


def round_trips(requests: Iterable[Request]) -> int:
    """The length of the longest chain of these requests in which each began after the previous one had ended."""
    # Interval scheduling: always taking the request that ends first gives a longest chain.
    count, free_from = 0, 0
    for ended, began in sorted((request.ended, request.began) for request in requests if request.ended is not None):
        if began > free_from:
            count, free_from = count + 1, ended
    return count


class StoreProxy(ThreadingHTTPServer):
    """Runs until the test ends. A test may change the attributes at any time.

    `throttles` and `resets` are the shares of requests that meet these faults. The seed fixes the sequence of faults, but not which of
    several concurrent requests meets which.
    """

    daemon_threads = True
    request_queue_size = 1024

    def __init__(
        self, test: unittest.TestCase, port: int, provider: str = "s3", *, latency: float = 0, seed: int = 0, address: str = "127.0.0.1"
    ) -> None:
        super().__init__((address, 0), Forwarder)
        self.target_port, self.throttling = port, THROTTLING[provider]
        self.url = f"http://{address}:{self.server_port}"
        self.latency = latency  # seconds that each request waits
        self.throttles = 0.0
        self.resets = 0.0  # half of them before the server acts, and half afterwards
        self.is_down = False  # every request gets status 503
        self.down_for = 0  # so do this many more requests
        self.rule: Callable[[Request], Answer | None] | None = None  # may answer in place of the server, or change the request
        self.requests: list[Request] = []  # in the order of their arrival
        self.chance, self.events, self.lock = random.Random(seed), 0, threading.Lock()
        threading.Thread(target=self.serve_forever, args=(0.05,)).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def round_trips(self, part_of_target: str = "") -> int:
        return round_trips(request for request in self.requests if part_of_target in unquote(request.target))

    def uploaded_bytes(self, part_of_target: str = "") -> int:
        return sum(request.uploaded for request in self.requests if part_of_target in unquote(request.target))

    def forward(self, request: Request) -> Answer:
        """The server's own answer. A rule may call this too."""
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.target_port)) as server:
            server.putrequest(request.method, request.target, skip_host=True, skip_accept_encoding=True)
            for name, value in request.headers.items():
                if name.lower() not in ("expect", "transfer-encoding", "content-length"):
                    server.putheader(name, value)
            if request.body or "Content-Length" in request.headers:
                server.putheader("Content-Length", str(len(request.body)))
            server.endheaders(request.body)
            answer = server.getresponse()
            headers = {name: value for name, value in answer.getheaders() if name.lower() not in ("connection", "transfer-encoding")}
            return Answer(answer.status, answer.read(), headers)

    def answer(self, request: Request) -> Answer | None:
        """None stands for a reset."""
        with self.lock:
            request.began = self.events = self.events + 1
            request.fault, refusal = self.draw_fault()
            self.requests.append(request)
        time.sleep(self.latency)
        try:
            if request.fault not in (None, "reset after"):
                return refusal
            answer = (self.rule and self.rule(request)) or self.forward(request)
            return None if request.fault else answer
        except (OSError, http.client.HTTPException):  # the server is down
            return None
        finally:
            with self.lock:
                request.ended = self.events = self.events + 1
                request.body = b""

    def draw_fault(self) -> tuple[str | None, Answer | None]:
        if self.is_down or self.down_for > 0:
            self.down_for = max(0, self.down_for - 1)
            return "outage", self.throttling[0]
        drawn = self.chance.random()
        if drawn < self.throttles:
            return "throttled", self.chance.choice(self.throttling)
        if drawn < self.throttles + self.resets:
            return self.chance.choice(["reset before", "reset after"]), None
        return None, None


class Forwarder(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    server: StoreProxy

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):  # the client was killed
            super().handle()

    def read_exactly(self, size: int) -> bytes:
        data = self.rfile.read(size)
        if len(data) < size:
            raise ConnectionResetError
        return data

    def read_body(self) -> bytes:
        if self.headers.get("Transfer-Encoding") != "chunked":
            return self.read_exactly(int(self.headers.get("Content-Length", 0)))
        chunks: list[bytes] = []
        while not chunks or chunks[-1]:
            chunks.append(self.read_exactly(int(self.rfile.readline() or b"0", 16) + 2)[:-2])
        return b"".join(chunks)

    def serve(self) -> None:
        body = self.read_body()
        request = Request(self.command, self.path, self.headers, body, uploaded=len(body))
        answer = self.server.answer(request)
        if answer is None:
            self.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
            self.connection.close()
            self.close_connection = True
            return
        request.status = answer.status
        self.send_response_only(answer.status)
        for name, value in answer.headers.items():
            self.send_header(name, value)
        if not any(name.lower() == "content-length" for name in answer.headers):
            self.send_header("Content-Length", str(len(answer.body)))
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(answer.body)

    do_GET = do_HEAD = do_PUT = do_POST = do_PATCH = do_DELETE = serve  # noqa: N815

    def log_message(self, *_words: Any) -> None:
        pass
