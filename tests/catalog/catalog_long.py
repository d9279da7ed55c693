#!/usr/bin/env python3
"""The catalog and chained views on several nodes, through kills, snapshots of the log, and an upgrade from the binary in WEIR_PREVIOUS."""

import contextlib
import os
import signal
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor, wait
from unittest import mock

import harness
from catalogs import BY_REST, BY_SHOP, CatalogTest
from harness import workers_of
from nodes import free_addresses
from run import SECONDS
from tokens import TICKS
from udf_cases import build_jar
from wheels import python_environment

OWN = "WITH ('dataflow' = 'own')"
PREVIOUS = os.environ.get("WEIR_PREVIOUS")


class Failures(CatalogTest):
    def kill_a_worker(self):
        if workers := workers_of(*self.nodes):
            with contextlib.suppress(ProcessLookupError):  # the worker of an earlier change may just be ending
                os.kill(self.chance.choice(workers), signal.SIGKILL)

    def test_a_full_catalog_does_not_prevent_a_failover(self):
        self.start_cluster(3)
        created = 0
        for size in (60_000, 4000, 200, 1):
            while "error" not in self.attempt(f"CREATE SECRET s{created} AS '{'x' * size}'"):
                created += 1
        self.refused("CREATE SECRET another AS 'x'", "would exceed 8 MiB")
        self.kill(self.nodes[2])
        self.wait_until(lambda: " away " in self.weir("nodes", status=None), "the verdict")
        self.sql("DROP SECRET s0")

    def test_a_stopped_job_keeps_its_state_when_all_its_nodes_are_replaced(self):
        self.start_cluster(2, "--replication", "2")
        self.sell()
        self.create_sales()
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}")
        self.await_rows("SELECT shop, qty FROM by_shop", self.qty.items())
        self.weir("stop", "1")
        self.await_job(1, "stopped")
        old, http = self.nodes[:], free_addresses(3)
        seed = old[0].args[old[0].args.index("--listen") + 1]
        for i, listen in enumerate(free_addresses(3)):
            places = ["--name", f"new{i}", "--data", f"new{i}", "--listen", listen, "--http", http[i], "--join", seed]
            self.nodes.append(self.start("node", *places, *self.work, "--token-file", "token"))
        self.wait_until(lambda: self.nodes_up() == 5 and self.has_all_voters(), "the new nodes")
        self.environment["WEIR_NODE"] = ",".join(http)
        for node in old:
            node.terminate()
            self.assertEqual(node.wait(SECONDS), 0)
            self.assertNotIn("did not complete", harness.printed_by(node))
        self.weir("start", "1", "--detach")
        self.sell()
        self.await_rows("SELECT shop, qty FROM by_shop", self.qty.items())

    def test_the_catalog_survives_snapshots_and_the_loss_of_any_nodes(self):
        self.start_cluster(3)
        self.kill(self.nodes[2])
        self.sql("CREATE VIEW answer AS SELECT 42;" + TICKS + "CREATE MATERIALIZED VIEW any_tick AS SELECT COUNT(*) > 0 FROM ticks")
        for turn in range(44):  # the log is compacted twice
            self.sql(";".join(f"CREATE OR REPLACE SECRET s{i} AS '{turn}'" for i in range(50)))
        before = self.api("admin", "GET", "catalog")
        self.restart(2)
        for _ in range(20):  # until the node that has received a snapshot leads
            if (leader := self.leader()) != 2:
                self.restart(leader)
            self.assertEqual(self.api("admin", "GET", "catalog"), before)
        self.restart(0, 1, 2)
        self.assertEqual(self.api("admin", "GET", "catalog"), before)

        listen, http = free_addresses(2)
        seed = self.api("admin", "GET", "nodes")["nodes"][0]["address"]
        self.environment["WEIR_NODE"] += f",{http}"
        places = ["--name", "n3", "--data", "n3", "--listen", listen, "--http", http, "--join", seed]
        self.nodes.append(self.start("node", *places, "--token-file", "token", "--coordinator", "false"))
        self.restart(3)
        for node in range(4):
            self.await_rows("SELECT * FROM answer, any_tick", [[42, "TRUE"]], node=node)
            self.refused("DROP TABLE ticks", "is used by", node=node)

    def test_random_failures_and_changes_of_both_jobs(self):
        self.start_cluster(3)
        self.create_sales()
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}; CREATE MATERIALIZED VIEW by_rest {OWN} AS {BY_REST}")

        def edit(view, query):
            extra = self.chance.choice(["0", "MAX(qty)", "MIN(qty)", "COUNT(DISTINCT qty)"])
            self.sql(f"ALTER MATERIALIZED VIEW {view} AS " + query.replace("SELECT", f"SELECT {extra} AS extra_{view},"))

        steps = [
            self.kill_a_worker,
            lambda: self.restart(self.leader()),
            lambda: self.restart(0, 1, 2),
            lambda: self.sql(f"ALTER MATERIALIZED VIEW by_shop SET ('parallelism.default' = '{self.chance.randint(1, 5)}')"),
            lambda: self.sql(f"ALTER MATERIALIZED VIEW by_rest SET ('parallelism.default' = '{self.chance.randint(1, 5)}')"),
            lambda: edit("by_shop", BY_SHOP),
            lambda: edit("by_rest", BY_REST),
        ] * 3
        self.chance.shuffle(steps)
        for step in steps:
            self.sell()
            step()
            self.sell()
            self.await_by_rest()

    def test_a_large_snapshot_is_interrupted_and_never_shown_in_part(self):
        self.start_cluster()
        self.create_sales()
        rows = 300_000
        (self.folder / "sales/all.json").write_text("".join(f'{{"shop": "{i}", "qty": 2}}\n' for i in range(rows)))
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}")
        self.await_rows("SELECT COUNT(*) FROM by_shop", [[rows]])
        self.sql(f"CREATE MATERIALIZED VIEW total {OWN} AS SELECT COUNT(DISTINCT shop), SUM(qty) FROM by_shop")
        self.weir("limit", "total", "by_shop", "50000")
        self.wait_until(lambda: self.job("total")["records_read"] > 30_000, "a part of the snapshot")
        self.restart(0)
        results = []
        self.wait_until(lambda: results.append(self.attempt("TABLE total")) or "rows" in results[-1], "the view")
        self.assertEqual(results[-1]["rows"], [[str(rows), str(2 * rows)]])

    def test_a_cascade_that_a_kill_interrupts_drops_all_or_nothing(self):
        self.start_cluster()
        views = "".join(f"CREATE MATERIALIZED VIEW m{i} {OWN} AS TABLE v{i}; CREATE VIEW v{i + 1} AS TABLE m{i};" for i in range(3))
        self.sql(TICKS + "CREATE VIEW v0 AS TABLE ticks;" + views)
        self.weir("stop", "m2", "--wait")
        before = self.names()
        with ThreadPoolExecutor() as pool:
            drop = pool.submit(self.attempt, "DROP TABLE ticks CASCADE")
            while not drop.done() and self.names() == before:  # without a pause, so that the kill comes before the jobs have ended
                pass
            self.restart(0)
        self.assertEqual(self.names(), [])
        self.wait_until(lambda: all("ended_ms" in job for job in self.api("admin", "GET", "jobs")["jobs"]), "the end of the jobs")

    def test_a_jar_reaches_a_node_that_was_down_and_stays_while_it_is_used(self):
        self.start_cluster(3)
        self.kill(self.nodes[2])
        source = self.folder / "Twice.java"
        source.write_text("public class Twice extends org.apache.flink.table.functions.ScalarFunction {"
                          "private static final long serialVersionUID = 1; public int eval(int x) { return 2 * x; } }")  # fmt: skip
        jar = build_jar(self.folder / "twice.jar", [source])
        self.sql(f"CREATE FUNCTION twice AS 'Twice' USING JAR '{jar}'")
        jar.write_text("something else")
        self.restart(2)
        self.wait_until(lambda: len(list(self.folder.glob("n?/bundles/*.so"))) == 3, "a copy on each node")
        copies = list(self.folder.glob("n?/bundles/*.so"))
        for copy in copies:
            os.utime(copy, (0, 0))  # recent files are never removed
        self.restart(0, 1, 2)
        self.create_sales()
        self.sell()
        self.sql("CREATE MATERIALIZED VIEW total AS SELECT SUM(twice(qty)) FROM sales", node=2)
        self.await_rows("TABLE total", [[2 * self.qty.total()]])
        source.write_text(source.read_text().replace("2 * x", "3 * x"))
        self.sql(f"ALTER FUNCTION twice AS 'Twice' USING JAR '{build_jar(self.folder / 'new.jar', [source])}'")
        self.sql("ALTER MATERIALIZED VIEW total SET ('weir.backfill' = 'on')")
        self.await_rows("TABLE total", [[3 * self.qty.total()]])
        self.sql("DROP FUNCTION twice CASCADE")
        self.wait_until(lambda: not any(copy.exists() for copy in copies), "the removal of the code")

    def test_every_result_is_that_of_a_checkpoint_while_either_job_is_changed_or_behind(self):
        self.start_cluster()
        self.create_sales()
        # Each sale is booked twice, so the balances of any checkpoint sum to zero.
        books = """SELECT shop || CAST(sign AS STRING) AS account, SUM(qty * sign) AS balance, COUNT(*) AS n, MAX(qty) AS most
                   FROM sales, UNNEST(ARRAY[1, -1]) AS t (sign) WHERE qty >= 0 GROUP BY shop, sign"""
        audit = "SELECT SUM(balance) AS rest, SUM(ABS(balance)) AS volume FROM books"
        self.sell()
        self.sql(f"CREATE MATERIALIZED VIEW books AS {books}; CREATE MATERIALIZED VIEW audit {OWN} AS {audit}")
        self.await_rows("TABLE audit", [[0, 2 * self.qty.total()]])
        steps = [
            "ALTER MATERIALIZED VIEW audit AS " + audit.replace(" FROM", ", SUM(n) AS n FROM"),
            "ALTER MATERIALIZED VIEW books AS " + books.replace("qty >= 0", "qty >= 1"),
            ("pause", "audit"),
            ("rescale", "books", "3"),
            ("resume", "audit"),
            ("stop", "books", "--wait"),
            "ALTER MATERIALIZED VIEW books REFRESH",
            ("stop", "audit", "--wait"),
            "ALTER MATERIALIZED VIEW books AS " + books.replace("qty >= 0", "qty <> 0").replace("shop ||", "UPPER(shop) ||"),
            "ALTER MATERIALIZED VIEW audit REFRESH",
            ("limit", "books", "sales", "100"),
            ("limit", "audit", "books", "40"),
            "ALTER MATERIALIZED VIEW audit AS " + audit.replace(" FROM", ", SUM(n) AS n, MAX(most) AS most FROM"),
            ("limit", "books", "sales", "1000000"),
            ("limit", "audit", "books", "1000000"),
        ]
        with ThreadPoolExecutor() as pool:
            for step in steps:
                change = pool.submit(self.sql, step) if isinstance(step, str) else pool.submit(self.weir, *step)
                self.sell()
                while wait([change], timeout=0.2).not_done:
                    self.sell()
                    self.assertEqual(self.attempt("SELECT rest FROM audit").get("rows", [["0"]]), [["0"]], step)
                change.result()
        self.await_rows("TABLE audit", [[0, 2 * self.qty.total(), 2 * self.sales.total(), 10]])

    @unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
    def test_the_catalog_works_during_and_after_a_rolling_upgrade(self):
        with mock.patch.object(harness, "WEIR", PREVIOUS):
            self.start_cluster(3)
            self.create_sales()
            self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}; CREATE MATERIALIZED VIEW by_rest AS {BY_REST}")
        for number in (2, 0, 1):
            self.restart(number)
            self.sell()
            self.await_by_rest()
            for node in range(3):
                self.refused("DROP MATERIALIZED VIEW by_shop", "is used by", node=node)
                self.sql(TICKS + "CREATE MATERIALIZED VIEW v AS TABLE ticks", node=node)
                self.refused("DROP TABLE ticks", "is used by", node=node)
                self.sql("DROP TABLE ticks CASCADE", node=node)
                self.assertCountEqual(self.names(node=node), ["sales", "by_shop", "by_rest"])
        self.sql("ALTER MATERIALIZED VIEW by_shop SET ('dataflow' = 'shared')")
        self.assertEqual([job["name"] for job in self.api("admin", "GET", "jobs")["jobs"]], ["by_shop"])
        self.sell()
        self.await_by_rest()


class StoredFunctions(CatalogTest):
    def test_the_code_outlives_its_file_and_the_node_that_read_it(self):
        def define(verb, factor, node):
            file = self.folder / "rates.py"
            file.write_text(f"from pyflink.table.udf import udf\nrate = udf(lambda x: x * {factor}, result_type='INT')\n")
            result = self.attempt(f"{verb} FUNCTION rate AS 'rates.rate' LANGUAGE PYTHON USING ARTIFACT '{file}'", node=node)
            self.assertNotRegex(str(result), "error|cannot be loaded|copy")
            file.unlink()

        self.environment.update(python_environment(harness.WEIR), WEIR_PYTHON=sys.executable)
        self.start_cluster(3)
        self.create_sales()
        self.sell()
        define("CREATE", 2, node=2)
        self.kill(self.nodes[2])
        self.wait_until(lambda: self.nodes_up() == 2, "the node's loss")
        query = "SELECT SUM(rate(qty)) FROM sales"
        self.sql(f"CREATE MATERIALIZED VIEW stored AS {query}", node=1)
        self.weir("submit", self.script("own.sql", f"CREATE MATERIALIZED VIEW own AS {query};"))
        self.await_rows("SELECT * FROM stored, own", [[2 * self.qty.total()] * 2])
        define("ALTER", 3, node=0)
        self.sql("ALTER MATERIALIZED VIEW stored REFRESH", node=1)
        earlier = self.qty.total()
        self.sell()
        self.await_rows("SELECT * FROM stored, own", [[3 * self.qty.total() - earlier, 2 * self.qty.total()]])
        [[definition]] = self.sql("SHOW CREATE FUNCTION rate")
        self.sql(definition.replace("rate AS", "rate2 AS") + "; ALTER MATERIALIZED VIEW stored AS " + query.replace("rate", "rate2"))
        self.await_rows("TABLE stored", [[3 * self.qty.total()]])
        mistyped = definition.replace("rate AS 'rates.rate'", "other AS 'rates.rat'")
        self.assertIn("cannot be loaded", self.attempt(mistyped)["notices"][0])


if __name__ == "__main__":
    unittest.main()
