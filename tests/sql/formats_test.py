#!/usr/bin/env python3
"""The formats of messages, carried by a Redis stream. Apache's Avro library, protoc and bytes that Flink wrote are the references."""

import importlib
import io
import json
import re
import subprocess
import sys
import threading
import unittest
from datetime import UTC, date, datetime
from decimal import Decimal
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from harness import printed_by
from queue_servers import QueueTest, Redis
from run import SECONDS
from servers import require, rows_printed_by

redis = registry = None


class RegistryStandIn(ThreadingHTTPServer):
    """Answers as Confluent's API describes. The matrix test and kafka_long.py use a real registry, which takes long to start."""

    def __init__(self):
        super().__init__(("127.0.0.1", 0), RegistryRequest)
        self.url, self.schemas = f"http://127.0.0.1:{self.server_port}", []
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def add(self, subject, schema, schema_type="AVRO"):
        """Returns the header of messages with this schema."""
        self.schemas.append({"subject": subject, "schema": schema, "schemaType": schema_type, "id": len(self.schemas) + 1, "version": 1})
        return b"\0" + len(self.schemas).to_bytes(4, "big")

    def latest(self, **wanted):
        return next((entry for entry in reversed(self.schemas) if wanted.items() <= entry.items()), None)


class RegistryRequest(BaseHTTPRequestHandler):
    def do_GET(self):
        _, kind, name, *rest = self.path.partition("?")[0].split("/")
        self.answer(self.server.latest(subject=name) if kind == "subjects" else self.server.latest(id=int(rest[0])))

    def do_POST(self):
        _, _, subject, *versions = self.path.partition("?")[0].split("/")
        given = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        if versions:
            self.server.add(subject, given["schema"], given.get("schemaType", "AVRO"))
        self.answer(self.server.latest(subject=subject, schema=given["schema"]))

    def answer(self, entry):
        self.send_response(200 if entry else 404)
        self.end_headers()
        self.wfile.write(json.dumps(entry or {"error_code": 40403, "message": "Schema not found"}).encode())

    def log_message(self, *_):
        pass


def setUpModule():
    global redis, registry
    require("avro")
    require("protobuf", "protoc")
    redis, registry = Redis(), RegistryStandIn()
    unittest.addModuleCleanup(registry.server_close)


def apache_avro(schema):
    """A writer and a reader from Debian's python3-avro, which another Python may not have on its path."""
    sys.path.append("/usr/lib/python3/dist-packages")
    streams, parsed = importlib.import_module("avro.io"), importlib.import_module("avro.schema").parse(schema)

    def encode(value):
        data = io.BytesIO()
        streams.DatumWriter(parsed).write(value, streams.BinaryEncoder(data))
        return data.getvalue()

    return encode, lambda data: streams.DatumReader(parsed).read(streams.BinaryDecoder(io.BytesIO(data)))


class FormatTest(QueueTest):
    """Each test has the table t, in a stream of its own."""

    format = ""

    def setUp(self):
        super().setUp()
        self.streams = 0
        self.new_stream()

    def new_stream(self):
        self.streams += 1
        self.stream = f"{type(self).__name__}.{self._testMethodName}.{self.streams}"

    def table(self, columns, options=None):
        given = "".join(f", '{self.format}.{key}' = '{value}'" for key, value in (options or {}).items())
        return redis.table("t", columns, f"'stream' = '{self.stream}', 'format' = '{self.format}'{given}")

    def send(self, *messages):
        data = [json.dumps(message).encode() if isinstance(message, dict) else message for message in messages]
        redis.ask(*(f"XADD {self.stream} * value {redis.quoted(each)}" for each in data))

    def written(self):
        script = (
            f"local all = redis.call('XRANGE', '{self.stream}', '-', '+') for i, entry in ipairs(all) do "
            "all[i] = entry[2][2]:gsub('.', function(c) return string.format('%02x', c:byte()) end) end return all"
        )
        return [bytes.fromhex(line) for line in redis.ask(f'EVAL "{script}" 0')]

    def assert_reads(self, table, rows, query="SELECT * FROM t"):
        self.assertEqual(self.first_rows(self.follow(f"{table}{query};"), len(rows)), rows)

    def assert_fails(self, table, message, complaint):
        self.send(message)
        self.assertIn(complaint, self.sql(table + "SELECT * FROM t;", status=1))
        self.new_stream()

    def assert_survives_damage(self, table, good, last, last_row):
        """Every prefix of a message and 500 random changes to it are read or skipped, and the job goes on."""
        damaged = [good[:size] for size in range(len(good))]
        for _ in range(500):
            data = bytearray(good)
            for _ in range(self.chance.randint(1, 3)):
                at, source = self.chance.randrange(len(data)), self.chance.randrange(len(good))
                data[at : at + self.chance.randrange(4)] = self.chance.choice([self.chance.randbytes(1), good[source : source + 8]])
            damaged.append(bytes(data))
        self.send(*damaged, last)
        job = self.follow(table + "SELECT * FROM t;")
        self.wait_for(job, lambda: last_row in rows_printed_by(job), "the last row")
        job.terminate()  # or the warning would come only after a second
        job.wait(SECONDS)
        self.assertIn("skipped; the first:", printed_by(job))


class Debezium(FormatTest):
    format = "debezium-json"

    def test_a_retraction_after_a_schema_change_removes_its_row(self):
        self.send(
            {"schema": {"name": "v1"}, "payload": {"op": "c", "after": {"id": 1}}},
            {"schema": {"name": "v2"}, "payload": {"op": "d", "before": {"id": 1}}},
            {"schema": {"name": "v1"}, "payload": {"op": "c", "after": {"id": 1}}},
        )
        table = self.table("id INT, s STRING METADATA FROM 'value.schema' VIRTUAL", {"schema-include": "true"})
        rows = self.first_rows(self.follow(table + "SELECT id FROM t WHERE s LIKE '%v1%';"), 3)
        self.assertEqual([row[0] + row[2:] for row in rows], ["+[1]", "-[1]", "+[1]"])


class Canal(FormatTest):
    format = "canal-json"

    def test_every_row_of_a_message_has_its_metadata(self):
        columns = """id INT, db STRING METADATA FROM 'value.database' VIRTUAL, tbl STRING METADATA FROM 'value.table' VIRTUAL,
            types MAP<STRING, INT> METADATA FROM 'value.sql-type' VIRTUAL, pk ARRAY<STRING> METADATA FROM 'value.pk-names' VIRTUAL,
            ts TIMESTAMP_LTZ(3) METADATA FROM 'value.ingestion-timestamp' VIRTUAL,
            es TIMESTAMP_LTZ(3) METADATA FROM 'value.event-timestamp' VIRTUAL"""
        metadata = {"database": "shop", "table": "items", "sqlType": {"id": 4}, "pkNames": ["id"], "ts": 2000, "es": 1000}
        self.send({"type": "INSERT", "data": [{"id": "1"}, {"id": "2"}], **metadata}, {"type": "INSERT", "data": [{"id": "3"}]})
        shown = "shop, items, {id=4}, [id], 1970-01-01T00:00:02Z, 1970-01-01T00:00:01Z"
        self.assert_reads(self.table(columns), [f"+I[1, {shown}]", f"+I[2, {shown}]", "+I[3" + ", null" * 6 + "]"])
        self.assert_reads(self.table(columns), ["+I[shop]", "+I[shop]", "+I[null]"], "SELECT db FROM t")

    def test_each_row_of_an_update_has_its_own_changed_fields(self):
        """Flink looks for a name in all old rows, and so retracts (1, null, 1) and (2, b, null)."""
        data = [{"id": "1", "name": "a", "n": "5"}, {"id": "2", "name": "c", "n": "2"}]
        self.send({"type": "ALTER", "data": None, "isDdl": True}, {"type": "UPDATE", "data": data, "old": [{"n": "1"}, {"name": "b"}]})
        rows = self.first_rows(self.follow(self.table("id INT, name STRING, n INT") + "SELECT * FROM t;"), 4)
        self.assertEqual([row[0] + row[2:] for row in rows], ["-[1, a, 1]", "+[1, a, 5]", "-[2, b, 2]", "+[2, c, 2]"])

    def test_bad_messages_name_their_fault(self):
        for message, complaint in [
            ({"data": [{"id": 1}]}, 'the message has no "type"'),
            ({"type": "MERGE"}, '"type" must be "INSERT", "UPDATE" or "DELETE"'),
            ({"type": "TRUNCATE"}, '"type" is "TRUNCATE", which removes rows without listing them'),
            ({"type": "DELETE", "data": [{"id": 1}, None]}, 'the message has no array of rows "data"'),
            ({"type": "UPDATE", "data": [{"id": 1}], "old": []}, '"old" has fewer rows than "data"'),
        ]:
            self.assert_fails(self.table("id INT"), message, complaint)
        self.assert_fails(self.table("id INT", {"table.include": "a"}), {"type": "INSERT", "data": []}, 'the message has no "table"')
        self.refused(self.table("id INT", {"table.include": "("}) + "SELECT * FROM t;", "is not a valid regular expression")

    def test_damaged_messages(self):
        good = b'{"table":"a","data":[{"id":"1","l":[1]},{"id":"2","s":"x"}],"old":[{"s":null,"l":[]},{"id":"3"}],"type":"UPDATE"}'
        table = self.table("id INT, s STRING, l ARRAY<INT>", {"ignore-parse-errors": "true", "table.include": ".*"})
        self.assert_survives_damage(table, good, {"table": "a", "type": "INSERT", "data": [{"s": "last"}]}, "+I[null, last, null]")


class Maxwell(FormatTest):
    format = "maxwell-json"

    def test_a_bootstrap_is_read_with_its_metadata(self):
        columns = """id INT, db STRING METADATA FROM 'value.database' VIRTUAL, tbl STRING METADATA FROM 'value.table' VIRTUAL,
            pk ARRAY<STRING> METADATA FROM 'value.primary-key-columns' VIRTUAL,
            ts TIMESTAMP_LTZ(3) METADATA FROM 'value.ingestion-timestamp' VIRTUAL"""
        metadata = {"database": "shop", "table": "items", "primary_key_columns": ["id"], "ts": 3}
        self.send(
            {"type": "table-alter", "old": {"columns": []}, "def": {"columns": []}, **metadata},
            {"type": "bootstrap-start", "data": {}, **metadata},
            {"type": "bootstrap-insert", "data": {"id": 1}, **metadata},
            {"type": "bootstrap-complete", "data": {}, **metadata},
            {"type": "insert", "data": {"id": "x"}, "table": "others"},
            {"type": "insert", "data": {"id": 2}, "table": "items"},
        )
        rows = ["+I[1, shop, items, [id], 1970-01-01T00:00:03Z]", "+I[2, null, items, null, null]"]
        self.assert_reads(self.table(columns, {"table.include": "items"}), rows)

    def test_damaged_messages(self):
        good = b'{"data":{"id":1,"s":"x","r":{"a":[1]}},"old":{"s":null,"r":{"a":[]}},"type":"update"}'
        table = self.table("id INT, s STRING, r ROW<a ARRAY<INT>>", {"ignore-parse-errors": "true"})
        self.assert_survives_damage(table, good, {"type": "insert", "data": {"s": "last"}}, "+I[null, last, null]")


class Avro(FormatTest):
    format = "avro"
    COLUMNS = """id INT NOT NULL, flag BOOLEAN, tiny TINYINT, big BIGINT, f FLOAT, d DOUBLE, price DECIMAL(7, 2), name STRING, data BYTES,
        born DATE, opens TIME(3), ts TIMESTAMP(3), tags ARRAY<STRING>, counts MAP<STRING, INT>, geo ROW<city STRING, zip INT NOT NULL>"""
    INSERTS = """INSERT INTO t VALUES (1, TRUE, CAST(-3 AS TINYINT), -9223372036854775807 - 1, CAST(1.5 AS FLOAT), CAST('NaN' AS DOUBLE),
        -12.5, 'Zürich "x"', x'00ff', DATE '2025-05-06', TIME '08:00:26.5', TIMESTAMP '2025-05-06 08:00:26.5',
        ARRAY['a', CAST(NULL AS STRING)], MAP['k', 7], ROW(CAST(NULL AS STRING), 8001)); INSERT INTO t (id) VALUES (2);"""
    ROWS = [
        '+I[1, true, -3, -9223372036854775808, 1.5, NaN, -12.50, Zürich "x", [0, -1], 2025-05-06, 08:00:26.500, 2025-05-06T08:00:26.500, '
        "[a, null], {k=7}, +I[null, 8001]]",
        "+I[2" + ", null" * 14 + "]",
    ]
    # What the serializer of Flink 2.3 makes of these rows.
    BINARY = [
        bytes.fromhex(
            "020201020502ffffffffffffffffff01020000c03f02000000000000f87f0204fb1e02165ac3bc7269636820227822020400ff02ecbb020288eebe1b"
            "02888ee2c9d465020402026100000202026b020e000200827d"
        ),
        b"\4" + bytes(14),
    ]
    JSON = [
        r"""{"id":1,"flag":{"boolean":true},"tiny":{"int":-3},"big":{"long":-9223372036854775808},"f":{"float":1.5},"d":{"double":"NaN"},
        "price":{"bytes":"û\u001E"},"name":{"string":"Zürich \"x\""},"data":{"bytes":"\u0000ÿ"},"born":{"int":20214},
        "opens":{"int":28826500},"ts":{"long":1746518426500},"tags":{"array":[{"string":"a"},null]},"counts":{"map":{"k":{"int":7}}},
        "geo":{"org.apache.flink.avro.generated.record_geo":{"city":null,"zip":8001}}}""".encode(),
        b"""\n{"id":2,"flag":null,"tiny":null,"big":null,"f":null,"d":null,"price":null,"name":null,"data":null,"born":null,"opens":null,
        "ts":null,"tags":null,"counts":null,"geo":null}""",
    ]

    def test_the_binary_encoding_is_flinks(self):
        self.sql(self.table(self.COLUMNS) + self.INSERTS)
        self.assertCountEqual(self.written(), self.BINARY)
        self.new_stream()
        self.send(*self.BINARY)
        self.assert_reads(self.table(self.COLUMNS), self.ROWS)
        self.assert_reads(self.table(self.COLUMNS), ["+I[8001, -12.50]", "+I[null, null]"], "SELECT geo.zip, price FROM t")

    def test_the_json_encoding_is_flinks(self):
        self.sql(self.table(self.COLUMNS, {"encoding": "json"}) + self.INSERTS)
        self.assertCountEqual(map(json.loads, self.written()), map(json.loads, self.JSON))
        self.new_stream()
        self.send(*self.JSON)
        self.assert_reads(self.table(self.COLUMNS, {"encoding": "json"}), self.ROWS)

    def test_a_given_schema_is_matched_by_name(self):
        types = {
            "at": {"type": "long", "logicalType": "timestamp-micros"},
            "unused": ["null", "double"],
            "state": {"type": "enum", "name": "State", "symbols": ["OPEN", "PAID"]},
            "day": {"type": "int", "logicalType": "date"},
            "price": {"type": "fixed", "name": "Price", "size": 4, "logicalType": "decimal", "precision": 7, "scale": 2},
        }
        schema = json.dumps({"type": "record", "name": "Order", "fields": [{"name": name, "type": kind} for name, kind in types.items()]})
        encode, decode = apache_avro(schema)
        order = {"at": datetime(2025, 5, 6, 8, 0, 0, 123456, UTC), "unused": None, "state": "PAID", "day": date(2025, 5, 6)}
        order["price"] = Decimal("4.90")
        self.send(encode(order | {"unused": 0.5}))
        columns = "state STRING, price DECIMAL(7, 2), `day` DATE, `at` TIMESTAMP(6)"
        table = self.table(columns, {"schema": schema, "timestamp_mapping.legacy": "false"})
        self.assert_reads(table, ["+I[PAID, 4.90, 2025-05-06, 2025-05-06T08:00:00.123456]"])
        self.sql(table + "INSERT INTO t VALUES ('PAID', 4.9, DATE '2025-05-06', TIMESTAMP '2025-05-06 08:00:00.123456');")
        self.assertEqual(decode(self.written()[1]), order)
        self.refused(self.table("other INT", {"schema": schema}) + "INSERT INTO t VALUES (1);", "field 'other': the schema lacks it")

    def test_bad_messages_name_their_fault(self):
        columns = "id INT NOT NULL, name STRING"
        self.assert_fails(self.table(columns), b"\2\2\x08ab", "field 'name': the message ends too early")
        self.assert_fails(self.table(columns), b"\2\0\0", "extra bytes follow the value")
        self.assert_fails(self.table(columns, {"encoding": "json"}), b'{"id":1,"name":"a"}', "is not Avro's union")
        self.assert_fails(self.table(columns, {"encoding": "json"}), b'{"id":1}', "the field 'name' is missing")
        self.refused(self.table("m MAP<INT, INT>") + "SELECT * FROM t;", "the format 'avro' does not support the type MAP<INT, INT>")

    def test_damaged_messages(self):
        for encoding, (good, last) in {"binary": self.BINARY, "json": self.JSON}.items():
            self.new_stream()
            table = self.table(self.COLUMNS, {"encoding": encoding, "ignore-parse-errors": "true"})
            self.assert_survives_damage(table, good, last, self.ROWS[1])


class ProtocTest(FormatTest):
    def protoc(self, *words, stdin=b""):
        command = ["protoc", "-I.", "-Ilib", *words, "shop.proto"]
        return subprocess.run(command, cwd=self.folder, input=stdin, capture_output=True, timeout=SECONDS, check=True).stdout

    def encode(self, message, text):
        return self.protoc(f"--encode={message}", stdin=text.encode())

    def decode(self, message, data):
        return " ".join(self.protoc(f"--decode={message}", stdin=data).decode().split())


class Protobuf(ProtocTest):
    format = "protobuf"
    SCHEMA = """syntax = "proto3"; package shop; option java_package = "com.example"; option java_outer_classname = "Shop";
        import "geo/place.proto"; import "google/protobuf/timestamp.proto";
        message Other { string id = 1; }
        message Order {
          enum State { OPEN = 0; PAID = 1; }
          int64 id = 1; string name = 2; optional int32 qty = 3; State state = 4; bytes data = 5; double price = 6;
          repeated string tags = 7; map<string, int32> counts = 8; geo.Place place = 9; google.protobuf.Timestamp at = 10;
          repeated geo.Place stops = 11;
        }"""
    COLUMNS = """id BIGINT, name STRING, qty INT, state STRING, data BYTES, price DOUBLE, tags ARRAY<STRING>, counts MAP<STRING, INT>,
        place ROW<city STRING>, `at` TIMESTAMP(3), stops ARRAY<ROW<city STRING>>"""
    FULL = (
        'id: -1 name: "Oslo" qty: 0 state: PAID data: "\\377" price: 0.5 tags: "a" tags: "n/a" counts { key: "k" value: 0 } '
        'place { city: "Bern" } at { seconds: 1 nanos: 500000000 } stops { }'
    )

    def setUp(self):
        super().setUp()
        (self.folder / "lib/geo").mkdir(parents=True)
        (self.folder / "lib/geo/place.proto").write_text('syntax = "proto3"; package geo; message Place { string city = 1; }')
        (self.folder / "shop.proto").write_text(self.SCHEMA)

    def orders(self, options=None, columns=COLUMNS):
        return self.table(
            columns, {"message-class-name": "shop.Order", "schema-file": "shop.proto", "import-paths": "lib"} | (options or {})
        )

    def test_rows_are_written_as_protoc_reads_them(self):
        insert = """INSERT INTO t VALUES (-1, 'Oslo', 0, 'PAID', x'ff', 0.5, ARRAY['a', CAST(NULL AS STRING)], MAP['k', CAST(NULL AS INT)],
            ROW('Bern'), TIMESTAMP '1970-01-01 00:00:01.5', ARRAY[CAST(NULL AS ROW<city STRING>)]); INSERT INTO t (id) VALUES (2);"""
        self.sql(self.orders({"write-null-string-literal": "n/a"}) + insert)
        self.assertCountEqual([self.decode("shop.Order", data) for data in self.written()], [self.FULL, "id: 2"])
        self.assertIn("enum has no symbol 'LOST'", self.sql(self.orders() + "INSERT INTO t (state) VALUES ('LOST');", status=1))

    def test_unset_fields_of_proto3(self):
        self.send(self.encode("shop.Order", self.FULL), b"")
        full = "+I[-1, Oslo, 0, PAID, [-1], 0.5, [a, n/a], {k=0}, +I[Bern], 1970-01-01T00:00:01.500, [+I[]]]"
        self.assert_reads(self.orders(), [full, "+I[0, , 0, OPEN, [], 0.0, null, null, null, null, null]"])
        self.assert_reads(
            self.orders({"read-default-values": "true"}), [full, "+I[0, , 0, OPEN, [], 0.0, [], {}, +I[], 1970-01-01T00:00, []]"]
        )
        self.assert_reads(self.orders({"exact-values": "true"}), [full, "+I[0, , null, OPEN, [], 0.0, [], {}, null, null, []]"])

    def test_unset_fields_of_proto2(self):
        schema = 'syntax = "proto2"; message M { required int32 id = 1; optional int32 n = 2 [default = 7]; }'
        (self.folder / "shop.proto").write_text(schema)
        self.send(self.encode("M", "id: 1"))
        options = {"message-class-name": "M", "schema": schema}
        self.assert_reads(self.table("id INT, n INT", options), ["+I[1, null]"])
        self.assert_reads(self.table("id INT, n INT", options | {"read-default-values": "true"}), ["+I[1, 7]"])
        self.assert_fails(self.table("n INT", options), b"\x10\1", "the message lacks required fields: id")
        self.refused(self.table("x INT", options) + "SELECT * FROM t;", "field 'x': the message M has no such field")

    def test_a_descriptor_set_and_the_names_of_java_classes(self):
        self.protoc("--include_imports", "--descriptor_set_out=shop.desc")
        self.send(self.encode("shop.Order", self.FULL))
        for name in ["com.example.Shop$Order", "com.example.Order"]:
            table = self.table("state INT, place ROW<city STRING>", {"message-class-name": name, "schema-file": "shop.desc"})
            self.assert_reads(table, ["+I[1, +I[Bern]]"])

    def test_a_wrong_schema_fails_the_job_before_any_message(self):
        (self.folder / "broken.proto").write_text("message {")
        for options, complaint in [
            ({"schema-file": "absent.proto"}, "the file absent.proto cannot be opened"),
            ({"schema-file": "broken.proto"}, "Expected message name"),
            ({"schema-file": "lib/geo"}, "cannot be opened"),
            ({"message-class-name": "Invoice"}, "it has no message 'Invoice'; its first message is shop.Other"),
            ({"import-paths": "."}, "field 'place': its type geo.Place is in no file that was found"),
        ]:
            self.assertIn(complaint, self.sql(self.orders(options) + "SELECT * FROM t;", status=1))
        self.refused(self.table("id INT", {"message-class-name": "M"}) + "SELECT * FROM t;", "since Weir does not load Java classes")

    def test_damaged_messages(self):
        good = self.encode("shop.Order", self.FULL)
        self.assert_fails(self.orders(), good[:-4], "the bytes are not a valid shop.Order")
        self.assert_fails(self.orders(columns="name INT"), good, "field 'name': Protobuf's string does not fit")
        table = self.orders({"ignore-parse-errors": "true"}, "id BIGINT, counts MAP<STRING, INT>, `at` TIMESTAMP(3), state STRING")
        self.assert_survives_damage(table, good, self.encode("shop.Order", "id: 987654321"), "+I[987654321, null, null, OPEN]")


class ConfluentProtobuf(ProtocTest):
    format = "protobuf-confluent"

    def test_a_sink_registers_a_schema_of_its_columns(self):
        table = self.table(
            "id INT NOT NULL, name STRING, tags ARRAY<STRING>, ts TIMESTAMP(3)", {"url": registry.url, "message-name": "a.B"}
        )
        self.sql(table + "INSERT INTO t VALUES (1, CAST(NULL AS STRING), ARRAY['x'], TIMESTAMP '1970-01-01 00:00:02');")
        entry = registry.latest(subject=f"{self.stream}-value")
        (self.folder / "shop.proto").write_text(entry["schema"])
        (message,) = self.written()
        self.assertEqual(message[:6], b"\0" + entry["id"].to_bytes(4, "big") + b"\0")
        self.assertEqual(self.decode("a.B", message[6:]), 'id: 1 tags: "x" ts { seconds: 2 }')
        self.assert_reads(table, ["+I[1, null, [x], 1970-01-01T00:00:02]"])

    def test_an_agreed_schema_is_used_for_both_directions(self):
        schema = 'syntax = "proto3"; message First { int32 x = 1; } message Second { string name = 4; sint64 id = 9; }'
        (self.folder / "shop.proto").write_text(schema)
        message = registry.add(f"{self.stream}-value", schema, "PROTOBUF") + b"\2\2" + self.encode("Second", 'name: "a" id: -5')
        table = self.table("id BIGINT, name STRING", {"url": registry.url, "use-latest-version": "true", "message-name": "Second"})
        self.sql(table + "INSERT INTO t VALUES (-5, 'a');")
        self.assertEqual(self.written(), [message])
        self.assert_reads(table, ["+I[-5, a]"])
        self.assert_fails(table, message[:3], "does not begin with a zero byte and the id of its schema")


class ConfluentJson(FormatTest):
    format = "json-confluent"

    def test_a_sink_registers_a_schema_of_its_columns(self):
        columns = "id INT NOT NULL, price DECIMAL(5, 2), ts TIMESTAMP(3), tags ARRAY<STRING>, geo ROW<city STRING>, m MAP<STRING, INT>"
        table = self.table(columns, {"url": registry.url})
        insert = (
            "INSERT INTO t VALUES (1, 4.9, TIMESTAMP '2025-05-06 08:00:26.5', ARRAY['x', CAST(NULL AS STRING)], ROW('Bern'), MAP['k', 7]);"
        )
        self.sql(table + insert)
        entry = registry.latest(subject=f"{self.stream}-value")
        self.assertEqual((entry["schemaType"], json.loads(entry["schema"])["required"]), ("JSON", ["id"]))
        (message,) = self.written()
        written = {"id": 1, "price": 4.9, "ts": "2025-05-06T08:00:26.500Z", "tags": ["x", None], "geo": {"city": "Bern"}, "m": {"k": 7}}
        self.assertEqual(json.loads(message[5:]), written)
        self.send(message[:5] + b'{"id":2,"other":1}')
        self.assert_reads(table, ["+I[1, 4.90, 2025-05-06T08:00:26.500, [x, null], +I[Bern], {k=7}]", "+I[2" + ", null" * 5 + "]"])
        self.new_stream()
        self.assert_survives_damage(
            self.table(columns, {"url": registry.url, "ignore-parse-errors": "true"}),
            message,
            message[:5] + b'{"id":987654321}',
            "+I[987654321" + ", null" * 5 + "]",
        )

    def test_a_sink_checks_rows_against_an_agreed_schema(self):
        schema = json.dumps({"type": "object", "properties": {"n": {"type": "integer", "maximum": 9}}})
        table = self.table("n INT", {"url": registry.url, "schema": schema, "auto-register-schemas": "false"})
        self.assertIn("Schema not found", self.sql(table + "INSERT INTO t VALUES (1);", status=1))
        header = registry.add(f"{self.stream}-value", schema, "JSON")
        self.sql(table + "INSERT INTO t VALUES (1);")
        self.assertEqual(self.written(), [header + b'{"n":1}'])
        self.assertIn("field 'n'", self.sql(table + "INSERT INTO t VALUES (10);", status=1))


class DebeziumAvro(FormatTest):
    format = "debezium-avro-confluent"

    def test_debeziums_messages_are_read_as_changes(self):
        row = {"type": "record", "name": "Value", "fields": [{"name": "id", "type": "int"}, {"name": "name", "type": ["null", "string"]}]}
        types = {"before": ["null", row], "after": ["null", "Value"], "source": {"type": "map", "values": "string"}, "op": "string"}
        schema = json.dumps({"type": "record", "name": "Envelope", "fields": [{"name": n, "type": kind} for n, kind in types.items()]})
        header, (encode, _) = registry.add("debezium", schema), apache_avro(schema)

        def message(before, after, op):
            return header + encode({"before": before, "after": after, "source": {"db": "shop"}, "op": op})

        a, b, moved = {"id": 1, "name": "a"}, {"id": 1, "name": None}, {"id": 2, "name": None}
        self.send(message(None, a, "r"), message(a, b, "u"), message(b, moved, "u"), message(moved, None, "d"), b"")
        rows = self.first_rows(self.follow(self.table("name STRING, id INT", {"url": registry.url}) + "SELECT * FROM t;"), 6)
        changes = ["+[a, 1]", "-[a, 1]", "+[null, 1]", "-[null, 1]", "+[null, 2]", "-[null, 2]"]
        self.assertEqual([row[0] + row[2:] for row in rows], changes)
        self.assert_fails(self.table("id INT", {"url": registry.url}), message(None, a, "u"), "needs REPLICA IDENTITY FULL")

    def test_an_update_is_written_as_a_deletion_and_an_insertion(self):
        changes = [{"after": {"id": 1}, "op": "c"}, {"before": {"id": 1}, "after": {"id": 2}, "op": "u"}]
        (self.folder / "in.json").write_text("\n".join(map(json.dumps, changes)))
        source = "CREATE TABLE s (id INT) WITH ('connector' = 'filesystem', 'path' = 'in.json', 'format' = 'debezium-json');"
        self.sql(source + self.table("id INT", {"url": registry.url}) + "INSERT INTO t SELECT * FROM s;")
        schema = registry.latest(subject=f"{self.stream}-value")["schema"]
        self.assertEqual(re.findall('"name":"(record.*?)"', schema), ["record", "record_before", "record_after"])
        _, decode = apache_avro(schema)
        self.assertEqual(
            [tuple(decode(message[5:]).values()) for message in self.written()],
            [(None, {"id": 1}, "c"), ({"id": 1}, None, "d"), (None, {"id": 2}, "c")],
        )


if __name__ == "__main__":
    unittest.main()
