#!/usr/bin/env python3
"""The connector socket against servers of the test's own, and through it the decoder that all message connectors share."""

import json
import socket
import unittest
from concurrent.futures import ThreadPoolExecutor

from run import SECONDS
from servers import ScriptTest, rows_among

NAMED = "id INT, name STRING"


class SocketTest(ScriptTest):
    def server(self, *connections):
        """Serves one connection with each function in turn. Returns the options of a table, and the future of the functions' results."""
        listener = self.enterContext(socket.create_server(("127.0.0.1", 0)))
        listener.settimeout(SECONDS)

        def serve(function):
            with listener.accept()[0] as connection:
                connection.settimeout(SECONDS)
                return function(connection)

        results = self.enterContext(ThreadPoolExecutor(1)).submit(lambda: [serve(function) for function in connections])
        return f"'connector' = 'socket', 'hostname' = '127.0.0.1', 'port' = '{listener.getsockname()[1]}'", results

    def read(self, sent, columns, options, status=0):
        server, _ = self.server(sending(sent))
        return self.sql(f"CREATE TABLE t ({columns}) WITH ({server}, {options}); SELECT * FROM t;", status=status)


def sending(data):
    return lambda connection: connection.sendall(data)


def receive_all(connection):
    return b"".join(iter(lambda: connection.recv(1 << 16), b""))


class Reading(SocketTest):
    def test_lines_end_in_lf_or_crlf_or_with_the_connection(self):
        printed = self.read(b"1,a\r\n\n2,b\n3,c", NAMED, "'format' = 'csv'")
        self.assertEqual(rows_among(printed), ["+I[1, a]", "+I[2, b]", "+I[3, c]"])

    def test_raw_keeps_empty_messages(self):
        printed = self.read(b"a||b|", "line STRING", "'format' = 'raw', 'byte-delimiter' = '124'")
        self.assertEqual(rows_among(printed), ["+I[a]", "+I[]", "+I[b]"])

    def test_json_keeps_its_order_between_the_fast_path_and_other_messages(self):
        messages, expected = [], []
        for number in range(20_000):
            row = {"id": number, "name": "é" * self.chance.randrange(4)}
            kind = self.chance.choices(["plain", "indented", "array", "broken"], [97, 1, 1, 1])[0]
            text = json.dumps([row, row] if kind == "array" else row, indent=1 if kind == "indented" else None, ensure_ascii=False)
            messages.append("{broken" if kind == "broken" else text)
            expected += [f"+I[{number}, {row['name']}]"] * {"array": 2, "broken": 0}.get(kind, 1)
        options = "'format' = 'json', 'json.ignore-parse-errors' = 'true', 'byte-delimiter' = '0'"
        self.assertEqual(rows_among(self.read("\0".join(messages).encode(), NAMED, options)), expected)

    def test_a_bad_message_fails_with_its_number_and_byte(self):
        printed = self.read(b'{"id": 1}\n' * 99 + b'{"id": ?}\n', NAMED, "'format' = 'json'", status=1)
        self.assertRegex(printed, r"127\.0\.0\.1:\d+:100:8: ")

    def test_a_changelog_is_read_as_changes(self):
        sent = b'{"after": {"id": 1, "name": "a"}, "op": "c"}\n{"before": {"id": 1, "name": "a"}, "op": "d"}\n'
        self.assertEqual(rows_among(self.read(sent, NAMED, "'format' = 'debezium-json'")), ["+I[1, a]", "-D[1, a]"])

    def test_a_source_can_reconnect(self):
        server, _ = self.server(sending(b"1\n"), sending(b"2\n"))
        script = f"CREATE TABLE t (id INT) WITH ({server}, 'format' = 'csv', 'reconnect' = 'true'); SELECT * FROM t;"
        self.assertEqual(self.first_rows(self.follow(script), 2), ["+I[1]", "+I[2]"])


class Writing(SocketTest):
    def test_all_rows_go_through_one_connection(self):
        server, received = self.server(receive_all)
        self.sql(f"""CREATE TABLE t (n INT) WITH ({server}, 'format' = 'csv', 'byte-delimiter' = '59');
            CREATE TABLE made (n INT)
              WITH ('connector' = 'datagen', 'rows-per-second' = '100000000', 'scan.parallelism' = '2',
                    'fields.n.kind' = 'sequence', 'fields.n.start' = '1', 'fields.n.end' = '300000');
            INSERT INTO t SELECT n FROM made;""")
        self.assertEqual(sorted(map(int, received.result()[0].removesuffix(b";").split(b";"))), list(range(1, 300_001)))

    def test_changes_are_written_in_a_changelog_format(self):
        source, _ = self.server(sending(b'{"after": {"id": 1}, "op": "c"}\n{"before": {"id": 1}, "op": "d"}\n'))
        sink, received = self.server(receive_all)
        self.sql(f"""CREATE TABLE a (id INT) WITH ({source}, 'format' = 'debezium-json');
            CREATE TABLE b (id INT) WITH ({sink}, 'format' = 'debezium-json');
            INSERT INTO b SELECT * FROM a;""")
        self.assertEqual(
            [json.loads(line) for line in received.result()[0].splitlines()],
            [{"before": None, "after": {"id": 1}, "op": "c"}, {"before": {"id": 1}, "after": None, "op": "d"}],
        )

    def test_a_row_that_contains_the_delimiter_fails_the_job(self):
        server, _ = self.server()
        script = f"CREATE TABLE t (s STRING) WITH ({server}, 'format' = 'raw', 'byte-delimiter' = '124'); INSERT INTO t VALUES ('a|b');"
        self.assertIn("a row contains the socket's delimiter; set another 'byte-delimiter': ", self.sql(script, status=1))


class Refusals(SocketTest):
    def test_what_cannot_run_is_named(self):
        server, _ = self.server()
        for columns, options, message in [
            ("id INT", "'format' = 'avro-confluent', 'avro-confluent.url' = 'unused'", "option 'format' must be a text format"),
            ("id INT", "'format' = 'csv', 'byte-delimiter' = '256'", "option 'byte-delimiter'"),
            ("id INT PRIMARY KEY NOT ENFORCED", "'format' = 'csv'", "PRIMARY KEY"),
        ]:
            with self.subTest(options):
                self.assertIn(message, self.sql(f"CREATE TABLE t ({columns}) WITH ({server}, {options}); SELECT * FROM t;", status=2))


if __name__ == "__main__":
    unittest.main()
