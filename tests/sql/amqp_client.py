"""Enough of AMQP 0-9-1 to fill and inspect the queues of a test's broker without Weir."""

import socket
import struct

from run import SECONDS
from servers import PASSWORD

METHOD, HEADER, BODY = 1, 2, 3  # types of frames
CONNECTION, CHANNEL, QUEUE, BASIC, CONFIRM = 10, 20, 50, 60, 85  # classes of methods
RESERVED = bytes(2)


def short(text):
    return bytes([len(text)]) + text.encode()


def long(data):
    return struct.pack(">I", len(data)) + data


class AmqpClient:
    def __init__(self, port):
        self.socket = socket.create_connection(("127.0.0.1", port), SECONDS)
        self.input = self.socket.makefile("rb")
        self.channel = self.published = 0
        self.socket.sendall(b"AMQP\0\0\x09\x01")
        self.receive()
        self.method(CONNECTION, 11, long(b"") + short("PLAIN") + long(f"\0weir\0{PASSWORD}".encode()) + short("en_US"))  # start-ok
        self.method(CONNECTION, 31, self.receive()[4:10] + bytes(2))  # tune-ok, without heartbeats
        self.call(CONNECTION, 40, short("/") + RESERVED)  # open
        self.channel = 1
        self.call(CHANNEL, 10, short(""))  # open
        self.call(CONFIRM, 10, b"\0")  # select

    def close(self):
        self.input.close()
        self.socket.close()

    def frame(self, kind, payload):
        self.socket.sendall(struct.pack(">BH", kind, self.channel) + long(payload) + b"\xce")

    def receive(self):
        """Returns the payload of the next frame: type (1 byte), channel (2), size (4), payload, end marker (1)."""
        return self.input.read(int.from_bytes(self.input.read(7)[3:]) + 1)[:-1]

    def method(self, group, number, arguments):
        self.frame(METHOD, struct.pack(">HH", group, number) + arguments)

    def call(self, group, number, arguments):
        self.method(group, number, arguments)
        answer = self.receive()
        assert struct.unpack_from(">HH", answer) == (group, number + 1), answer
        return answer[4:]

    def create(self, queue, kind="classic", *, auto_delete=False):
        flags = 0b1010 if auto_delete else 0b0010  # durable
        self.call(QUEUE, 10, RESERVED + short(queue) + bytes([flags]) + long(short("x-queue-type") + b"S" + long(kind.encode())))

    def counts(self, queue):
        """The numbers of ready messages and of consumers."""
        return struct.unpack(">II", self.call(QUEUE, 10, RESERVED + short(queue) + b"\x01" + long(b""))[-8:])

    def publish(self, queue, bodies, content_encoding=None):
        """Each body must fit into a frame. Returns when the broker has confirmed them."""
        properties = b"\x40\0" + short(content_encoding) if content_encoding else bytes(2)
        for body in bodies:
            self.method(BASIC, 40, RESERVED + short("") + short(queue) + b"\0")
            self.frame(HEADER, struct.pack(">HHQ", BASIC, 0, len(body)) + properties)
            self.frame(BODY, body)
            self.published += 1
        while int.from_bytes(self.receive()[4:12]) < self.published:  # the delivery tag of basic.ack
            pass
