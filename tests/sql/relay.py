"""A TCP relay in front of a server on loopback, with which a test counts, stalls or breaks the traffic."""

import contextlib
import select
import socket
import socketserver
import threading
import unittest
from typing import Any


class Relay(socketserver.ThreadingTCPServer):
    """Forwards connections while it is `flowing`, and drops them while it `is_down`. It runs until the test ends."""

    daemon_threads = True

    def __init__(self, test: unittest.TestCase, port: int) -> None:
        super().__init__(("127.0.0.1", 0), socketserver.BaseRequestHandler)
        self.target = ("127.0.0.1", port)
        self.url = f"http://127.0.0.1:{self.server_address[1]}"
        self.is_down = False
        self.flowing = threading.Event()
        self.flowing.set()
        self.transfers = 0
        self.stalls_at: int | None = None  # the transfer at which it stops flowing
        self.downloads: list[int] = []  # the sizes of the transfers from the server
        self.redirects: Relay | None = None  # HTTP redirects to that relay's server are changed to pass through it
        threading.Thread(target=self.serve_forever).start()
        test.addCleanup(self.server_close)
        test.addCleanup(self.shutdown)

    def finish_request(self, request: Any, _client_address: Any) -> None:
        with contextlib.suppress(OSError), socket.create_connection(self.target) as server:
            other = {request: server, server: request}
            for end in other:
                end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while True:
                ready = select.select(list(other), [], [])[0][0]
                data = ready.recv(1 << 20)
                self.transfers += 1
                if ready is server:
                    self.downloads.append(len(data))
                if self.transfers == self.stalls_at:
                    self.flowing.clear()
                self.flowing.wait()
                if not data or self.is_down:
                    return
                other[ready].sendall(self.redirected(data))

    def redirected(self, data: bytes) -> bytes:
        if self.redirects is None:
            return data
        return data.replace(f"Location: http://127.0.0.1:{self.redirects.target[1]}/".encode(), f"Location: {self.redirects.url}/".encode())
