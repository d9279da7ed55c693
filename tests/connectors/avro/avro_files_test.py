#!/usr/bin/env python3
"""Tables of Avro container files. Apache's Avro library is the reference, with pyarrow's Snappy and zstd."""

import importlib
import json
import sys
import unittest
import zlib

from effort import effort
from harness import printed_by
from run import SECONDS
from servers import ScriptTest, require
from wheels import wheel

require("avro")
pa = wheel("pyarrow")
sys.path.append("/usr/lib/python3/dist-packages")  # Debian's python3-avro
codecs, datafile, streams, schemas = (importlib.import_module(f"avro.{name}") for name in ("codecs", "datafile", "io", "schema"))

CODECS = ["null", "deflate", "snappy", "zstandard"]
FIELDS = {"unread": "double", "tags": {"type": "array", "items": "string"}, "id": "int", "name": ["string", "null"]}
SCHEMA = {"type": "record", "name": "given", "fields": [{"name": name, "type": type_} for name, type_ in FIELDS.items()]}


class Snappy:
    @staticmethod
    def compress(data):
        block = pa.compress(data, "snappy", asbytes=True) + zlib.crc32(data).to_bytes(4, "big")
        return block, len(block)

    @staticmethod
    def decompress(decoder):
        block = decoder.read_bytes()
        zigzag = streams.BinaryDecoder(pa.BufferReader(block)).read_long()
        data = pa.decompress(block[:-4], (zigzag << 1) ^ (zigzag >> 63), "snappy", asbytes=True)
        assert zlib.crc32(data).to_bytes(4, "big") == block[-4:]
        return streams.BinaryDecoder(pa.BufferReader(data))


class Zstandard:
    @staticmethod
    def compress(data):
        block = pa.compress(data, "zstd", asbytes=True)
        return block, len(block)

    @staticmethod
    def decompress(decoder):
        return streams.BinaryDecoder(pa.CompressedInputStream(pa.BufferReader(decoder.read_bytes()), "zstd"))


codecs.KNOWN_CODECS.update(snappy=Snappy, zstandard=Zstandard)
datafile.VALID_CODECS = frozenset(codecs.KNOWN_CODECS)


def table(name, more="", form="avro"):
    return f"""CREATE TABLE `{name}` (id BIGINT, name STRING, tags ARRAY<STRING>, added INT)
        WITH ('connector' = 'filesystem', 'path' = '{name}', 'format' = '{form}'{more});"""


class AvroFiles(ScriptTest):
    checkpoint_interval = "20ms"

    def give(self, codec, count, block_rows=1000):
        """Returns the rows that the table has."""
        names = [None, "\r", "ä\0" * 90, self.chance.randbytes(200).hex()]
        rows = [{"id": n, "name": self.chance.choice(names), "tags": ["a"] * (n % 3)} for n in range(count)]
        with datafile.DataFileWriter(
            (self.folder / "given").open("wb"), streams.DatumWriter(), schemas.parse(json.dumps(SCHEMA)), codec
        ) as out:
            for row in rows:
                out.append(row | {"unread": 0.5})
                if row["id"] % block_rows == 0:
                    out.flush()
        return [row | {"added": None} for row in rows]

    def written(self, name):
        rows = []
        for file in self.folder.glob(f"{name}/part-*.avro"):
            with datafile.DataFileReader(file.open("rb"), streams.DatumReader()) as reader:
                rows += reader
        return sorted(rows, key=lambda row: row["id"])

    def test_every_codec_is_read_and_written(self):
        for codec in CODECS:
            rows = self.give(codec, 1000)
            self.sql(table("given") + table(codec, f", 'avro.codec' = '{codec}'") + f"INSERT OVERWRITE `{codec}` SELECT * FROM given;")
            self.assertEqual(self.written(codec), rows, codec)

    def test_rows_are_copied_once_through_kills(self):
        rows = self.give("snappy", 1000, block_rows=3)
        script = table("given") + table("copied") + "INSERT INTO copied SELECT * FROM given;"
        for parallelism in (1, 3):
            job = self.run_on("SET 'weir.source.rows-per-second' = '20';" + script, parallelism, "--resume")
            self.wait_for(job, lambda least=2 * parallelism: len(list(self.folder.glob("copied/part-*"))) > least, "files")
            self.kill(job)
        self.assertEqual(self.run_on(script, 2, "--resume").wait(SECONDS), 0)
        self.assertEqual(self.written("copied"), rows)

    def test_other_files_are_refused(self):
        query = "SELECT id FROM given;"
        self.give("bzip2", 1)
        self.assertIn("is not supported; use null", self.sql(table("given") + query, status=1))
        self.assertIn("it is an Avro file", self.sql(table("given", form="json") + query, status=1))
        self.give("null", 5)
        given = self.folder / "given"
        given.write_bytes(given.read_bytes()[:-1])
        self.assertIn("it is truncated", self.sql(table("given") + query, status=1))
        given.write_text("1,2\n")
        self.assertIn("not an Avro container file", self.sql(table("given") + query, status=1))

    def test_a_damaged_file_is_read_or_named_in_an_error(self):
        for codec in CODECS * effort(3, 60):
            self.give(codec, 20)
            data = bytearray((self.folder / "given").read_bytes())
            data[self.chance.randrange(len(data))] = self.chance.randrange(256)
            (self.folder / "given").write_bytes(data)
            job = self.follow(table("given") + "SELECT * FROM given;")
            self.assertIn(job.wait(SECONDS), (0, 1))
            if job.returncode == 1:
                self.assertRegex(printed_by(job), "cannot read .*given")


if __name__ == "__main__":
    unittest.main()
