"""Messages between Python and the engine. The grammar is in operators/rows/python/python_message.hpp."""

import socket
import struct
from typing import Any

Part = Any  # a str, an int, or anything with contiguous bytes


def encode(parts: list[Part]) -> bytes:
    sizes, pieces = [], []
    for part in parts:
        if isinstance(part, str):
            part = part.encode(errors="backslashreplace")
        elif isinstance(part, int):
            part = part.to_bytes(8, "little", signed=True)
        size = len(part) if isinstance(part, bytes) else memoryview(part).nbytes
        sizes.append(size)
        pieces.append(part)
        if size % 8:
            pieces.append(bytes(-size % 8))
    total = sum((size + 15) // 8 * 8 for size in sizes)
    return b"".join([struct.pack(f"<{len(sizes) + 2}Q", len(sizes), total, *sizes), *pieces])


class InvalidResult(Exception):
    """A function's result does not match its declared columns. The failure is permanent, so the job does not restart."""


class Reader:
    """The parts of a message, in order."""

    def __init__(self, count: int, body: bytearray) -> None:
        self._body = memoryview(body)
        self._sizes = iter(struct.unpack_from(f"<{count}Q", body))
        self._at = 8 * count

    def at_end(self) -> bool:
        return not self._sizes.__length_hint__()  # type: ignore[attr-defined]

    def take(self) -> memoryview:
        at, size = self._at, next(self._sizes)
        self._at = at + (size + 7 & -8)
        return self._body[at : at + size]

    def take_if(self, number: int) -> bool:
        """Consumes the next part, which is a number, only if it equals `number`."""
        if struct.unpack_from("<q", self._body, self._at)[0] != number:
            return False
        self.take()
        return True

    def rest(self) -> list[memoryview]:
        parts = []
        while not self.at_end():
            parts.append(self.take())
        return parts

    def text(self) -> str:
        return str(self.take(), "utf-8", "replace")

    def number(self) -> int:
        return int.from_bytes(self.take(), "little", signed=True)


def _receive_all(channel: socket.socket, size: int) -> bytearray:
    room = bytearray(size)
    rest = memoryview(room)
    while rest:
        count = channel.recv_into(rest, 0, socket.MSG_WAITALL)
        if count == 0:
            raise EOFError
        rest = rest[count:]
    return room


def receive(channel: socket.socket) -> Reader:
    """Raises EOFError when the other end is closed."""
    count, size = struct.unpack("<2Q", _receive_all(channel, 16))
    return Reader(count, _receive_all(channel, size))
