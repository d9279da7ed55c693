#!/usr/bin/env python3
"""Direct reads, paged results, pinned checkpoints and SUBSCRIBE on the PostgreSQL port."""

import io
import re
import struct
import time
import unittest
from collections import Counter

from effort import effort, long_only
from nodes import free_addresses
from postgres_port_test import TOKEN, Session, message
from view_reads_test import ThingsTest, random_queries
from views_test import VIEWS, query_processes


class Client(Session):
    def __init__(self, address, tls=None):
        super().__init__(address, password=None)
        if tls:
            self.socket.sendall(message(b"", struct.pack("!hh", 1234, 5679)))
            with self.stream:
                self.stream.read(1)
            self.socket = tls.wrap_socket(self.socket, server_hostname="127.0.0.1")
            self.stream = self.socket.makefile("rb")
        self.socket.sendall(message(b"", struct.pack("!i", 3 << 16), b"user\0me\0\0"))
        if tls:
            self.stream.read(9)  # the request for a password
            self.socket.sendall(message(b"p", TOKEN.encode(), b"\0"))
        self.answers()

    def send(self, sql, values=(), oid=0):
        count = struct.pack("!h", len(values))
        texts = (struct.pack("!i", len(value.encode())) + value.encode() for value in values)
        self.socket.sendall(
            message(b"P", b"\0", sql.encode(), b"\0", count, struct.pack("!i", oid) * len(values))
            + message(b"B", bytes(4), count, *texts, bytes(2))
            + message(b"E", bytes(5))
            + message(b"S")
        )

    def rows(self):
        """Yields each row as it arrives, and the SQLSTATE of an error."""
        kind = None
        while kind != b"Z":
            kind, size = struct.unpack("!ci", self.stream.read(5))
            body = io.BytesIO(self.stream.read(size - 4))
            if kind == b"E":
                yield re.search(rb"\0C(\w+)", body.read())[1].decode()
            elif kind == b"d":
                yield tuple(None if text == r"\N" else text for text in body.read().decode()[:-1].split("\t"))
            elif kind == b"D":
                sizes = (struct.unpack("!i", body.read(4))[0] for _ in range(*struct.unpack("!h", body.read(2))))
                yield tuple(None if size < 0 else body.read(size).decode() for size in sizes)

    def run(self, *statement):
        self.send(*statement)
        return list(self.rows())


class PortReads(ThingsTest):
    work = ("--slots", "3", "--worker-threads", "1", "--checkpoint-interval", "300ms")

    def setUp(self):
        super().setUp()
        [self.address] = free_addresses(1)
        self.start_nodes(1, "--postgres", self.address)

    def client(self):
        client = Client(self.address)
        self.addCleanup(client.close)
        return client

    def submit_shops(self):
        self.weir("submit", self.script("shops.sql", VIEWS), "--parallelism", "2")
        self.sell()
        return Counter(map(tuple, self.wait_for_shops()))

    def test_tasks_and_the_query_engine_give_the_same_answers(self):
        self.submit_things()
        client = self.client()

        def compare(query, reference, *parameters):
            wanted = client.run(reference, *parameters)
            if wanted and isinstance(wanted[0], str):  # an invalid cast fails only if a row reaches it
                wanted = client.run(self.uncached(query), *parameters)
            self.assertEqual(client.run(query, *parameters), wanted, (query, parameters))

        for dialect in "legacy", "postgres":
            self.assertEqual(client.run(f"SET weir.dialect = {dialect}"), [])
            for _ in range(2):
                compare("SELECT part FROM every_row WHERE part > 1", "SELECT part FROM every_row WHERE part + 0 > 1")
            for _ in range(effort(25, 500)):
                oid = self.chance.choice([0, 0, 0, 20, 21, 25, 700, 701, 1082, 1114, 1184, 1700, 1009, 1016])
                client.run(f"SET TIME ZONE '{self.chance.choice(['UTC', 'Europe/Berlin'])}'")
                for pair in random_queries(self.chance):
                    compare(*pair)
                    if literal := re.search(r"(?<![EP] )(?<=[ (\[])'([^']*)'(?!')", pair[0]):
                        compare(*(text.replace(literal[0], "$1", 1) for text in pair), [literal[1]], oid)

        lookups = [("SELECT name FROM every_row WHERE id = $1" + cast, oid) for cast in ("", "::int8") for oid in (0, 21, 20)]
        others = [
            *(("SELECT * FROM every_row WHERE id = ANY($1)", ["{1,2}"], oid) for oid in (0, 1005, 1016)),
            ("SELECT * FROM every_row WHERE name = ANY($1::text[])", ['{a,"a "}']),
            ("SELECT * FROM every_row WHERE instant = $1 AND seen >= $2", ["2025-01-01 01:00:00+01", "2025-01-01 00:00:00+09"]),
            ('SELECT v.id FROM "public"."every_row" AS v WHERE v.price = $1::NUMERIC(9, 2) LIMIT $2::INTEGER', ["12.55", "3"]),
            ("SELECT * FROM by_key WHERE (id, name) > ($1, $2) ORDER BY id, name LIMIT 5", ["7", "a"]),
            ("SELECT * FROM every_row WHERE (part, id) < ($1, $2) AND part <> ALL($3)", ["0", "7", "{1,2}"]),
            ("SELECT count(name) FROM every_row WHERE born = $1 AND fine > $2 AND open_now = $3", ["2025-01-01", "2025-01-01", "t"]),
            ("SELECT * FROM by_key WHERE id = ('7'::int4) OR name::text LIKE ('a\\_%')",),
        ]
        first = [client.run(*statement) for statement in others]
        for sql, oid in lookups:
            client.run(sql, ["0"], oid)
        ended = self.end_query_processes()
        for key, (sql, oid) in enumerate(lookups, 1):
            self.assertCountEqual(client.run(sql, [str(key)], oid), [(thing["name"],) for thing in self.things if thing["id"] == key])
        for statement, rows in zip(others, first, strict=True):
            self.assertEqual(client.run(*statement), rows)
            self.assertEqual(set(query_processes(self.nodes[0])), ended, f"a process was started, at the latest by {statement}")

    def test_ranges_with_extreme_and_repeated_bounds(self):
        self.submit_things()
        client, widest = self.client(), "9" * 36 + ".99"
        for column, condition, passes in (
            ("price", f"BETWEEN -{widest} AND {widest}", lambda _: True),
            ("price", f"BETWEEN {widest} AND -{widest}", lambda _: False),
            ("id", f">= {2**63 - 1}", lambda value: value == 2**63 - 1),
            ("id", "> -9999 AND id < 9999 AND id > 3 AND id <= 9 AND id >= 0", lambda value: 3 < value <= 9),
        ):
            wanted = sum(thing[column] is not None and passes(thing[column]) for thing in self.things)
            self.assertEqual(client.run(f"SELECT count(*) FROM every_row WHERE {column} {condition}"), [(str(wanted),)], condition)

    def test_a_cached_select_list_keeps_its_errors_and_follows_the_session(self):
        self.submit_shops()
        client = self.client()
        for qty, wanted in (1, ("50",)), (2, ("100",)), (3, "22012"), (4, ("-100",)):
            self.assertEqual(client.run("SELECT 100 / (3 - qty) FROM sold WHERE qty = $1 LIMIT 1", [str(qty)]), [wanted])
        for name in "a", "b":
            client.run(f"SET application_name = {name}")
            self.assertEqual(client.run("SELECT current_setting('application_name') FROM sold LIMIT 1"), [(name,)])
            self.assertEqual(client.run("SELECT $1::text || qty FROM sold WHERE qty = 1 LIMIT 1", [name]), [(name + "1",)])
        growing = "SELECT repeat('x', (qty - 1) * 1000000) FROM sold WHERE qty = $1 LIMIT 2"
        self.assertEqual([len(row[0]) for qty in "131" for row in client.run(growing, [qty])], [0, 0, 2_000_000, 2_000_000, 0, 0])

    def test_subscribe_as_a_statement_a_copy_and_a_cursor(self):
        def follow(rows, copy, wanted):
            for operation, position, diff, *row in rows:
                if operation in ("insert", "delete"):
                    copy[tuple(row)] += int(diff)
                elif operation == "progress" and copy == wanted:
                    return position
            return self.fail("the subscription has ended")

        def fetch(client):
            while True:
                yield from client.run("FETCH ALL c")

        first = self.submit_shops()
        plain, copying, cursor = self.client(), self.client(), self.client()
        plain.send("/* a comment */ subscribe TO public.by_shop")
        position = follow(plain.rows(), Counter(), first)
        self.sell()
        second = Counter(map(tuple, self.wait_for_shops()))
        copying.ask(f"COPY (SUBSCRIBE by_shop AFTER '{position}') TO STDOUT")
        cursor.run("BEGIN")
        cursor.run(f"DECLARE c CURSOR FOR SUBSCRIBE \"by_shop\" AFTER '{position}' WITH (reset, snapshot = FALSE)")
        for rows in plain.rows(), copying.rows(), fetch(cursor):
            follow(rows, first.copy(), second)
        cursor.run("ROLLBACK")
        self.assertEqual(cursor.run("SUBSCRIBE by_shop AFTER '1-1'"), ["72000"])
        valid = "SUBSCRIBE TO s.absent AFTER '1-a' WITH (snapshot = TRUE, reset)"
        self.assertEqual(cursor.run(valid), ["42P01"])
        for _ in range(100):
            begin, end = sorted(self.chance.choices(range(10, len(valid) + 1), k=2))
            self.assertIn(cursor.run(valid[:begin] + self.chance.choice("'\"(),.= ") + valid[end:]), (["42601"], ["42P01"]))
        self.weir("cancel", "shops")
        self.assertEqual(list(plain.rows())[-1], "72000")

    def test_a_cursor_without_a_snapshot_begins_at_its_declaration(self):
        copy, cursor = self.submit_shops(), self.client()
        cursor.run("BEGIN")
        cursor.run("DECLARE c CURSOR FOR SUBSCRIBE by_shop WITH (snapshot = FALSE)")
        self.sell()
        wanted = Counter(map(tuple, self.wait_for_shops()))

        def fetch():
            for operation, _, diff, *row in cursor.run("FETCH ALL c"):
                if operation != "progress":
                    copy[tuple(row)] += int(diff)
            return copy == wanted

        self.wait_until(fetch, "the changes")
        self.weir("tune", "shops", "checkpoint-interval=1h")
        self.wait_until(lambda: cursor.run("FETCH ALL c") == cursor.run("FETCH ALL c"), "a repeated progress")

    @long_only
    def test_a_checkpoint_stays_pinned_until_the_job_is_changed(self):
        first = self.submit_shops()
        sold, client = self.sales.total(), self.client()
        client.run("BEGIN ISOLATION LEVEL REPEATABLE READ")
        client.run("DECLARE c CURSOR FOR SELECT REPEAT('x', 30000) FROM sold")
        self.assertEqual(len(client.run("FETCH 1 c")), 1)
        began = time.monotonic()
        while time.monotonic() < began + 13:  # a hold that is not renewed lasts 10 s
            self.sell()
            self.wait_for_shops()
        for _ in range(2):
            self.assertEqual(Counter(client.run("SELECT * FROM by_shop")), first)
            self.assertEqual(client.run("SELECT count(*) FROM sold"), [(str(sold),)])
        self.assertEqual(len(client.run("FETCH ALL c")), sold - 1)
        self.weir("rescale", "shops", "3")
        self.assertEqual(client.run("SELECT * FROM by_shop"), ["40001"])


if __name__ == "__main__":
    unittest.main()
