#!/usr/bin/env python3
"""With the library that nodes preload into workers, a killed process discards its unsent data, and any other delivers all of it."""

import contextlib
import os
import socket
import subprocess
import sys
import unittest
from pathlib import Path

from harness import WEIR, is_sanitized

GUARD = Path(WEIR).resolve().parent.parent / "lib/weir/socket_guard.so"
SENDER = """
import contextlib, ctypes, os, socket, sys
connection = socket.create_connection(("127.0.0.1", int(sys.argv[1]))).detach()
os.set_blocking(connection, False)
sent = 0
with contextlib.suppress(BlockingIOError):
    while True:
        sent += os.write(connection, bytes(65536))
print(sent, flush=True)
discard = ctypes.CDLL(None).weir_discard_unsent_data
"""
KILL = "os.kill(os.getpid(), 9)"


@unittest.skipIf(is_sanitized(), "a sanitizer keeps nodes from preloading a library")
class SocketGuard(unittest.TestCase):
    def lost_bytes(self, ending):
        """The server reads only after the sender has filled its buffers and ended."""
        with socket.create_server(("127.0.0.1", 0)) as server:
            command = [sys.executable, "-S", "-c", SENDER + ending, str(server.getsockname()[1])]
            done = subprocess.run(
                command, cwd=GUARD.parent, env={**os.environ, "LD_PRELOAD": f"./{GUARD.name}"}, capture_output=True, check=False
            )
            self.assertEqual(done.stderr, b"")
            missing = int(done.stdout)
            with server.accept()[0] as connection, contextlib.suppress(ConnectionResetError):
                while piece := connection.recv(1 << 20):
                    missing -= len(piece)
            return missing

    def test_a_kill_discards_unsent_data(self):
        for before in ("pass", "discard(0); discard(1)", "os.fork() or os.close(connection) or os._exit(0); os.wait()"):
            with self.subTest(before):
                self.assertGreater(self.lost_bytes(f"{before}; {KILL}"), 0)

    def test_a_clean_end_delivers_everything(self):
        for ending in ("", "os._exit(0)", f"os.close(connection); {KILL}", f"os.dup2(1, connection); {KILL}", f"discard(0); {KILL}"):
            with self.subTest(ending):
                self.assertEqual(self.lost_bytes(ending), 0)


if __name__ == "__main__":
    unittest.main()
