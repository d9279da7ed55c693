"""Writes savepoints in Flink's format (runtime/sql/takeover/flink_savepoint.hpp), for tests that run without Flink."""

import struct


def text(value):
    return struct.pack(">H", len(value)) + value.encode()


def operator(name, items):
    """An operator with one task, which has one list."""
    offsets = [5 + sum(map(len, items[:index])) for index in range(len(items))]
    stream = struct.pack(">i?", 6, False) + b"".join(items)
    lists = struct.pack(">ibi", 1, 4, 1) + text(name) + struct.pack(f">bi{len(items)}q", 0, len(items), *offsets)
    task = lists + b"\1" + text("handle") + struct.pack(">i", len(stream)) + stream + bytes(4 + 2 + 8)
    return bytes(16) + struct.pack(">iibii", 1, 128, 0, 1, 0) + task


def versioned(version, body):
    return struct.pack(">iii", len(body) + 8, version, len(body)) + body


def split(topic, partition, offset):
    return versioned(0, text(topic) + struct.pack(">iqq", partition, offset, -(2**63)))


def write_savepoint(folder, sources=(), watermarks=(), action="SUSPEND", prefixes=()):
    """A source is a topic with the offsets of its partitions. A watermark is that of a window aggregate, in milliseconds."""
    operators = [operator("SourceReaderState", [split(topic, *place) for place in enumerate(offsets)]) for topic, offsets in sources]
    operators += [operator("watermark", [struct.pack(">q", watermark)]) for watermark in watermarks]
    operators += [operator("writer_raw_states", [versioned(1, text(prefix))]) for prefix in prefixes]
    folder.mkdir(exist_ok=True)
    (folder / "_metadata").write_bytes(struct.pack(">Iiqii", 0x4960672D, 4, 1, 0, len(operators)) + b"".join(operators) + text(action))
    return str(folder)
