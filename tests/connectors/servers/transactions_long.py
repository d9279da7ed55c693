#!/usr/bin/env python3
"""Source transactions stay whole on a cluster, under backpressure, beyond the memory limit, in MariaDB and in Kafka."""

import json
import unittest

from bank import BankTest
from harness import worker_memory
from mysql_server import MySql
from servers import PASSWORD, Broker, Database

LARGE = {"accounts": 10_000, "note_bytes": 30_000}


def setUpModule():
    BankTest.database = Database()


class Cluster(BankTest):
    def look(self):
        self.await_commits(self.nodes[0], 4)
        for _ in range(4):
            self.assertEqual(json.loads(self.weir("query", "SELECT SUM(bal) FROM balances", "--json"))["rows"], [["200000"]])

    def test_tables_and_views_stay_consistent_through_every_change(self):
        self.open_bank()
        script = self.bank_script(before="CREATE MATERIALIZED VIEW balances AS SELECT id, bal FROM acc;")
        (self.folder / "bank.sql").write_text(script)
        (self.folder / "edited.sql").write_text(script + "\n-- edited\n")
        self.start_nodes(3)
        with self.transfers():
            self.weir("submit", "bank.sql", "--parallelism", "3")
            self.look()
            for command, *words in (
                ("rescale", "4"),
                ("savepoint", str(self.folder / "saved"), "--keep-running", "--wait"),
                ("upgrade", "edited.sql"),
                ("rescale", "3"),
            ):
                self.weir(command, "bank", *words)
                self.look()
            self.weir("pause", "bank")
            self.weir("resume", "bank")
            self.kill(self.nodes[2])
            self.await_commits(self.nodes[0], 4)
        self.check_books(self.nodes[0])

    def test_a_rescale_and_an_upgrade_inside_a_spilled_transaction(self):
        self.open_bank(accounts=4000, note_bytes=10_000)
        script = "SET 'weir.source.rows-per-second' = '600';" + self.bank_script()
        (self.folder / "bank.sql").write_text(script)
        (self.folder / "fast.sql").write_text(self.bank_script())
        self.start_nodes(2)
        self.weir("submit", "bank.sql", "--parallelism", "1")
        self.await_copy(self.nodes[0])
        self.database.run("BEGIN; UPDATE acc SET bal = bal - 1; UPDATE acc SET bal = bal + 2 * (id % 2); COMMIT")
        self.wait_until(lambda: self.count("weir_spill") > 0, "spilled rows")
        self.weir("rescale", "bank", "3")
        self.weir("upgrade", "bank", "fast.sql")
        self.check_books(self.nodes[0])
        self.assertEqual((self.count("seen"), self.count("weir_spill")), (2, 0))


class Large(BankTest):
    def test_a_snapshot_and_a_transaction_larger_than_memory_are_atomic(self):
        self.open_bank(**LARGE)
        job = self.run_on(self.bank_script(), 1, *worker_memory("200MB"))
        self.await_message(job, "weir_spill")
        self.kill(job)
        job = self.run_on(self.bank_script(), 3, "--resume", *worker_memory("200MB"))
        self.await_copy(job)
        self.database.run(self.transfer(self.accounts))
        self.check_books(job)
        self.assertEqual(self.count("seen"), 2)

    def test_without_a_spill_table_they_are_published_in_parts(self):
        self.open_bank(**LARGE)
        self.database.run(f"""CREATE USER clerk PASSWORD '{PASSWORD}'; GRANT USAGE ON SCHEMA public TO clerk;
                              GRANT ALL ON copied, total, weir_markers TO clerk""")
        job = self.run_on(self.bank_script().replace("/postgres'", "/postgres?user=clerk'"), 1, *worker_memory("200MB"))
        self.await_message(job, "published in several transactions")
        self.await_copy(job)
        self.database.run(self.transfer(self.accounts))
        self.await_copy(job)
        self.database.run("TRUNCATE seen;" + self.transfer(100))
        self.check_books(job)

    def test_a_slow_target_that_drops_its_connections(self):
        self.open_bank(note_bytes=4000)
        self.database.run("""CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql
                             AS $$ BEGIN PERFORM pg_sleep(0.4); RETURN NULL; END $$;
                             CREATE TRIGGER delay AFTER INSERT ON copied EXECUTE FUNCTION delay()""")
        job = self.run_on(self.bank_script(), 3, "--alignment-limit", "1ms", *worker_memory("200MB"))
        self.await_copy(job)
        self.database.run("".join(self.transfer(2000) for _ in range(12)))
        self.await_commits(job, 1)
        self.database.run("""SELECT pg_terminate_backend(pid) FROM pg_stat_activity
                             WHERE pid <> pg_backend_pid() AND backend_type IN ('client backend', 'walsender')""")
        self.check_books(job)


class MariaDb(BankTest):
    """It has no deferred triggers, so a reader samples the committed states."""

    def test_a_reader_sees_whole_transfers_through_spills_and_kills(self):
        self.database, self.accounts = MySql(), 2000
        rows = ", ".join(f"({n + 1}, 100, REPEAT('x', 4000))" for n in range(self.accounts))
        self.database.run(f"""CREATE TABLE acc (id INT PRIMARY KEY, bal BIGINT, note TEXT); INSERT INTO acc VALUES {rows};
            CREATE TABLE copied LIKE acc; CREATE TABLE total (k INT PRIMARY KEY, s BIGINT, weighted BIGINT)""")
        look = "SELECT (SELECT s FROM total), SUM(bal), (SELECT weighted FROM total), SUM(bal * id) FROM copied; DO SLEEP(0.02);"
        seen = set()

        def has_caught_up():
            wanted, *states = self.database.run("SELECT SUM(bal * id) FROM acc;" + 10 * look)
            seen.update(tuple(state.split("|")) for state in states)
            return states[-1].endswith("|" + wanted)

        job = self.run_on("SET 'weir.source.rows-per-second' = '500';" + self.bank_script(), 1)
        self.await_message(job, "weir_spill")
        for parallelism in (3, 1, 3):
            self.kill(job)
            job = self.run_on(self.bank_script(), parallelism, "--resume")
            for _ in range(4):
                self.wait_for(job, has_caught_up, "the last transfer")
                self.database.run("".join(map(self.transfer, (2, 2000, 2, 1000))))
        self.wait_for(job, has_caught_up, "the last transfer")
        seen.discard(4 * ("NULL",))
        self.assertEqual([state for state in seen if state[:3] != ("200000", "200000", state[3])], [])
        self.assertEqual(self.count("weir_spill"), 0)


class Kafka(BankTest):
    def test_each_kafka_transaction_ends_with_the_right_sum(self):
        broker = Broker()
        broker.create("sums")
        self.open_bank()
        sums = f"""SET 'weir.source.rows-per-second' = '2000';
            CREATE TABLE sums (k INT PRIMARY KEY NOT ENFORCED, s BIGINT) WITH ({broker.options("sums", "upsert-kafka")},
            'key.format' = 'csv', 'value.format' = 'csv', 'sink.delivery-guarantee' = 'exactly-once');"""
        script = self.bank_script("INSERT INTO sums SELECT 1, SUM(bal) FROM acc;", before=sums)

        def last_of_transactions():
            """A commit takes up an offset."""
            values = dict(line.split() for line in broker.read("sums", "%o %s"))
            return [value for offset, value in values.items() if str(int(offset) + 1) not in values]

        with self.transfers(sizes=(2, 500), pause=0.5):
            for parallelism in (1, 3):
                job = self.run_on(script, parallelism, "--resume")
                self.wait_for(job, lambda wanted=4 * parallelism: len(last_of_transactions()) >= wanted, "commits")
                self.kill(job)
        self.assertEqual(set(last_of_transactions()), {"1,200000"})


if __name__ == "__main__":
    unittest.main()
