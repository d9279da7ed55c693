#!/usr/bin/env python3
"""Graphs of stored views over pgbench's tables against PostgreSQL. WEIR_VIEWS sets the number of views in the comparison with a script."""

import os
import signal
import subprocess
import threading
import time
import unittest
from pathlib import Path

from catalogs import CatalogTest
from harness import text_unless_gone, workers_of
from run import SECONDS
from servers import PASSWORD, Broker, Database
from tokens import ADMIN_TOKEN
from view_graphs import TRANSACTION, common_table_expressions, create_tables, random_query, union_of

AS_OF = """
    branches AS (SELECT bid, coalesce(sum(delta), 0)::int AS bbalance
        FROM public.branches LEFT JOIN history USING (bid) GROUP BY bid),
    tellers AS (SELECT tid, coalesce(sum(delta), 0)::int AS tbalance FROM public.tellers LEFT JOIN history USING (tid) GROUP BY tid),
    accounts AS (SELECT aid, coalesce(sum(delta), 0)::int AS abalance FROM public.accounts LEFT JOIN history USING (aid) GROUP BY aid)"""


class Pgbench(CatalogTest):
    def setUp(self):
        super().setUp()
        self.database = Database()
        self.environment["SHOP_PASSWORD"] = PASSWORD
        self.start_cluster()
        for statement in create_tables(self.database):
            self.sql(statement)
        self.views = {}

    def start_load(self, rate):
        (self.folder / "transaction.sql").write_text(TRANSACTION)
        words = ["pgbench", "-n", "-f", "transaction.sql", "-R", str(rate), "-T", "3600", "-h", "127.0.0.1", "-p", str(self.database.port)]
        load = subprocess.Popen([*words, "-U", "weir", "postgres"], cwd=self.folder, env={**os.environ, "PGPASSWORD": PASSWORD})
        self.addCleanup(load.wait)
        self.addCleanup(load.kill)

    def psql(self, script):
        command = ["psql", "-XAtq", "-vON_ERROR_STOP=1", f"postgresql://admin:{ADMIN_TOKEN}@{self.postgres}/weir"]
        return subprocess.run(command, input=script, capture_output=True, text=True, timeout=5 * SECONDS, check=False)

    def slots(self):
        return int(self.database.run("SELECT count(*) FROM pg_replication_slots")[0])

    def compare(self):
        """Reads all views in one query, and compares them with PostgreSQL's rows as of the transaction that they show."""
        union = union_of(self.views)
        done = None

        def has_read():
            nonlocal done
            done = self.psql(union)
            return done.returncode == 0

        self.wait_until(has_read, "the views")
        rows = sorted(done.stdout.splitlines())
        [position] = [row.split("|")[2] for row in rows if row.startswith("progress|")]
        views = common_table_expressions(self.views)
        history = f"history AS (SELECT * FROM public.history WHERE hid <= {position})"
        self.assertEqual(rows, sorted(self.database.run(f"WITH {history}, {AS_OF}, {views} {union}")), self.views)
        return int(position)


class RandomGraphs(Pgbench):
    def change(self, statement, views):
        """A kill may interrupt the statement, which then takes effect entirely or not at all."""
        delay, victim = self.chance.random() * 1.5, self.chance.choice([None] * 6 + ["worker", "worker", "node"])
        killer = threading.Timer(delay, self.kill_one, [victim])
        killer.start()
        done = self.psql(statement)
        killer.join()
        if victim is None:
            self.assertEqual(done.returncode, 0, f"{statement}: {done.stderr}")
        self.assertNotIn("separate job", done.stderr, statement)
        self.wait_until(lambda: all("ended_ms" in change for change in self.api("admin", "GET", "jobs/1/changes")["changes"]), "the change")
        stored = {one["name"]: one["definition"] for one in self.api("admin", "GET", "catalog")["objects"] if "job" in one}

        def matches(wanted):
            return stored.keys() == wanted.keys() and all(stored[name].endswith(query) for name, query in wanted.items())

        self.assertTrue(matches(views) or (done.returncode != 0 and matches(self.views)), f"{statement}: {done.stderr}")
        if matches(views):
            self.views = views

    def kill_one(self, victim):
        if victim == "node":
            self.restart(0)
        elif victim and (workers := workers_of(*self.nodes)):
            os.kill(workers[0], signal.SIGKILL)

    def test_every_read_equals_postgresql_at_some_transaction(self):
        self.start_load(100)
        self.views = {"progress": "SELECT 0 AS k, count(*) AS v FROM history"}
        self.assertEqual(self.psql(f"CREATE MATERIALIZED VIEW progress AS {self.views['progress']}").stderr, "")
        created = 0
        while len(self.views) < 30:
            names, step = list(self.views), self.chance.random()
            name = self.chance.choice(names[1:] or [None])
            if name and step < 0.2:
                query = random_query(self.chance, names[: names.index(name)])
                self.change(f"ALTER MATERIALIZED VIEW {name} AS {query}", {**self.views, name: query})
            elif name and step < 0.3:
                self.drop(name)
            else:
                name, query, created = f"v{created}", random_query(self.chance, names), created + 1
                self.change(f"CREATE MATERIALIZED VIEW {name} AS {query}", {**self.views, name: query})
            self.compare()
        self.assertEqual(self.slots(), 1)
        while len(self.views) > 1:
            self.drop(self.chance.choice(list(self.views)[1:]))
            self.compare()
        position = self.compare()
        self.wait_until(lambda: self.compare() > position, "further transactions")
        self.sql("DROP MATERIALIZED VIEW progress")
        self.assertEqual(self.slots(), 0)

    def drop(self, name):
        dropped = {name}
        for other, query in self.views.items():
            if dropped & set(query.replace(")", " ").split()):
                dropped.add(other)
        self.change(f"DROP MATERIALIZED VIEW {name} CASCADE", {view: query for view, query in self.views.items() if view not in dropped})


class Cost(Pgbench):
    def usage(self):
        """Returns the processor time of the node and its worker for 3,000 transactions, and the worker's resident memory."""

        def seconds():
            pids = [self.nodes[0].pid, *workers_of(*self.nodes)]
            fields = [text_unless_gone(Path(f"/proc/{pid}/stat")).rpartition(")")[2].split() for pid in pids]
            return sum(int(one[11]) + int(one[12]) for one in fields) / os.sysconf("SC_CLK_TCK")

        def transactions():
            return int(self.database.run("SELECT count(*) FROM history")[0])

        before, first = seconds(), transactions()
        while transactions() < first + 3000:
            time.sleep(0.5)  # it measures, and waits for nothing
        [worker] = workers_of(*self.nodes)
        status = Path(f"/proc/{worker}/status").read_text()
        memory = next(int(line.split()[1]) for line in status.splitlines() if line.startswith("RssAnon"))
        return round(seconds() - before, 2), memory >> 10

    def test_stored_views_cost_what_a_script_costs(self):
        self.views = {"progress": "SELECT 0 AS k, count(*) AS v FROM history"}
        while len(self.views) < int(os.environ.get("WEIR_VIEWS", "100")):
            self.views[f"v{len(self.views)}"] = random_query(self.chance, list(self.views))
        statements = "".join(f"CREATE MATERIALIZED VIEW `{name}` AS {query};\n" for name, query in self.views.items())
        for statement in statements.splitlines():
            began = time.monotonic()
            self.assertEqual(self.psql(statement).returncode, 0, statement)
        print(f"the last CREATE took {time.monotonic() - began:.1f} s")
        self.start_load(200)
        self.compare()
        stored = self.usage()
        self.compare()
        self.assertEqual((self.slots(), len(self.api("admin", "GET", "jobs")["jobs"])), (1, 1))
        self.sql("DROP MATERIALIZED VIEW " + ", ".join(self.views))

        self.weir("submit", self.script("all.sql", statements))
        self.wait_until(lambda: "rows" in self.attempt("TABLE v1"), "the script's views")
        script = self.usage()
        print(f"processor seconds and MiB: {stored} for stored views, {script} for a script")
        self.assertLess(stored[1], 1.5 * script[1])


class ExistingInput(CatalogTest):
    def test_a_new_view_has_the_messages_of_its_topic(self):
        kafka = Broker()
        self.start_cluster()
        reading = "'format' = 'json', 'scan.startup.mode' = 'earliest-offset'"
        for topic in "first", "second", "third":
            kafka.send(topic, [{"n": n} for n in range(100)])
            self.sql(f"CREATE TABLE {topic}_topic (n INT) WITH ({kafka.options(topic)}, {reading})")
            self.sql(f"CREATE MATERIALIZED VIEW {topic}_count AS SELECT COUNT(*) FROM {topic}_topic")
            self.assertEqual(self.sql(f"TABLE {topic}_count"), [["100"]])


if __name__ == "__main__":
    unittest.main()
