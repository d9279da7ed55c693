#!/usr/bin/env python3
"""Concurrent readers and subscribers on three nodes with TLS, against a model, while their job and its cluster go through every change."""

import contextlib
import json
import ssl
import struct
import threading
import unittest
from collections import Counter
from concurrent.futures import ThreadPoolExecutor

import backfills
from effort import effort
from nodes import free_addresses
from port_reads_test import Client
from postgres_port_test import TOKEN
from subscribe_test import GROUPS, rests_after

# The views are a function of the number of rows read so far. Each edit changes the column `edition`.
VIEWS = f"""
CREATE MATERIALIZED VIEW kept AS SELECT MOD(n, {GROUPS}) AS rest, COUNT(*) AS c, SUM(n) AS total FROM numbers GROUP BY MOD(n, {GROUPS});
CREATE MATERIALIZED VIEW edited AS SELECT MOD(n, {GROUPS}) AS rest, COUNT(*) AS c, SUM(n) AS total, MAX(n - n + {{}}) AS edition
FROM numbers GROUP BY MOD(n, {GROUPS});
"""
QUERIES = ["SELECT * FROM {}", "SELECT rest, c + 0, total FROM {} ORDER BY total LIMIT 50", "SELECT DISTINCT * FROM {}"]
CHANGES = ["backfill", "rescale", "kill a worker", "kill the leader", "backfill with a kill"]


class Follower:
    """Reads on one node, and connects again if that node is killed."""

    def __init__(self, test, node, view):
        self.test, self.node, self.view = test, node, view
        self.count, self.resets, self.rows, self.after = 0, 0, Counter(), ""

    def run(self, work, *arguments):
        while not self.test.done.wait(0.3):
            with (
                contextlib.suppress(OSError, struct.error),
                contextlib.closing(Client(self.test.ports[self.node], self.test.tls)) as client,
            ):
                work(client, *arguments)

    def check(self, rows):
        self.test.assertFalse([row for row in rows if isinstance(row, str)], "a reader has got an error")
        count = sum(int(row[1]) for row in rows)
        self.test.assertEqual(Counter(row[:3] for row in rows), rests_after(count))
        self.test.assertLessEqual(len({row[3:] for row in rows}), 1, "rows of two editions")
        self.test.assertGreaterEqual(count, self.count, "the view has gone back")
        self.count = count

    def read(self, client, query):
        while not self.test.done.wait(0.3):
            self.check(client.run(query.format(self.view)))

    def subscribe(self, client):
        client.send(f"SUBSCRIBE {self.view} {self.after} WITH (reset)")
        rows = self.rows.copy()
        for event in client.rows():
            self.test.assertIsInstance(event, tuple, "a subscriber has got an error")
            if event[0] == "reset":
                rows, self.resets = Counter(), self.resets + 1
            elif event[0] == "progress":
                self.test.assertFalse(-rows)
                self.check(list(rows.elements()))
                self.rows, self.after = +rows, f"AFTER '{event[1]}'"
            else:
                rows[event[3:]] += int(event[2])
            if self.test.done.is_set():
                return


class Readers(backfills.BackfillTest):
    def start_cluster(self):
        self.weir("cert", "ca", "--out", "ca")
        self.weir("cert", "node", "--ca", "ca", "--name", "n", "--host", "127.0.0.1", "--out", "tls")
        (self.folder / "token").write_text(TOKEN)
        self.environment.update(WEIR_TOKEN=TOKEN, WEIR_CA="ca/ca.pem")
        self.tls, self.ports = ssl.create_default_context(cafile=self.folder / "ca/ca.pem"), free_addresses(3)
        secure = "--token-file", "token", "--tls-certificate", "tls/n.pem", "--tls-key", "tls/n.key", "--tls-ca", "ca/ca.pem"
        self.start_nodes(3, *secure, each=[("--postgres", port) for port in self.ports])

    def write_numbers(self):
        self.append("numbers/1.csv", [(self.written + i,) for i in range(5)])
        self.written += 5

    def kill_a_worker(self):
        self.wait_until(lambda: self.kill_workers(self.chance.choice(self.nodes)), "a worker")

    def apply(self, change, edition):
        if change == "rescale":
            self.weir("rescale", "job", str(self.job("job")["parallelism"] % 4 + 2))
        elif change == "kill a worker":
            self.kill_a_worker()
        elif change == "kill the leader":
            [leader] = (int(node["name"][1:]) for node in self.listed_nodes() if node.get("leader"))
            self.kill(self.nodes[leader])
            self.nodes[leader] = self.start(*self.nodes[leader].args[1:])
            self.wait_until(lambda: self.nodes_up() == 3, "the node")
        else:
            self.upgrade(VIEWS.format(edition), "--backfill-rate", str(self.written), "--detach")
            if change == "backfill with a kill":
                self.wait_for_status("backfilling")
                self.kill_a_worker()
            self.expect_done()

    def change(self):
        return json.loads(self.weir("changes", "job", "--json"))["changes"][0]

    def test_readers_and_subscribers_see_only_whole_checkpoints(self):
        self.start_cluster()
        self.tables, self.written, self.done = f"CREATE TABLE numbers (n BIGINT) WITH ({self.followed('numbers')});", 0, threading.Event()
        self.submit(VIEWS.format(0), "--parallelism", "3", "--restart-delay", "10ms", "--max-failures", "100")
        self.wait_until(lambda: "rest" in self.weir("query", "SELECT * FROM kept", status=None).split(), "the views")
        subscribers = [Follower(self, node, view) for node in range(3) for view in ("kept", "kept", "edited")]
        readers = {Follower(self, node, view): query for node in range(3) for view in ("kept", "edited") for query in QUERIES}
        pool = self.enterContext(ThreadPoolExecutor(len(subscribers) + len(readers)))
        self.addCleanup(self.done.set)
        running = [pool.submit(one.run, one.subscribe) for one in subscribers]
        running += [pool.submit(one.run, one.read, query) for one, query in readers.items()]

        def have_passed(count):
            for ended in (future for future in running if future.done()):
                ended.result()
            return all(one.count > count for one in (*subscribers, *readers))

        with self.repeating(self.write_numbers, 0.1):
            self.wait_until(lambda: have_passed(0), "the first rows")
            for edition, change in enumerate([*CHANGES, *self.chance.choices(CHANGES, k=effort(0, 15))], 1):
                self.apply(change, edition)
                self.wait_until(lambda count=self.written: have_passed(count), f"the rows after '{change}'")
                if change.startswith("backfill"):
                    self.assertEqual({row[3] for one in subscribers if one.view == "edited" for row in one.rows}, {str(edition)})
        self.assertEqual({one.resets for one in subscribers if one.view == "kept"}, {1})


if __name__ == "__main__":
    unittest.main()
