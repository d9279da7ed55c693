#!/usr/bin/env python3
"""The catalog and chained views on several nodes, through kills, snapshots of the log, and an upgrade from the binary in WEIR_0_17."""

import os
import signal
import unittest
from pathlib import Path
from unittest import mock

import harness
from catalogs import BY_REST, BY_SHOP, CatalogTest
from nodes import free_addresses
from tokens import TICKS

EARLIER = os.environ.get("WEIR_0_17")


class Failures(CatalogTest):
    def kill_a_worker(self):
        children = [pid for node in self.nodes for file in Path(f"/proc/{node.pid}/task").glob("*/children") for pid in read(file).split()]
        if workers := [pid for pid in children if "--job" in read(Path(f"/proc/{pid}/cmdline"))]:
            os.kill(int(self.chance.choice(workers)), signal.SIGKILL)

    def test_the_catalog_survives_snapshots_and_the_loss_of_any_nodes(self):
        self.start_cluster(3)
        self.wait_until(lambda: all(node["votes"] for node in self.api("admin", "GET", "nodes")["nodes"]), "three voters")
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
        self.sql(f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP}; CREATE MATERIALIZED VIEW by_rest AS {BY_REST}")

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
        ] * 2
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
        self.sql("CREATE MATERIALIZED VIEW total AS SELECT COUNT(DISTINCT shop), SUM(qty) FROM by_shop")
        self.weir("limit", "total", "by_shop", "50000")
        self.wait_until(lambda: self.job("total")["records_read"] > 30_000, "a part of the snapshot")
        self.restart(0)
        results = []
        self.wait_until(lambda: results.append(self.attempt("TABLE total")) or "rows" in results[-1], "the view")
        self.assertEqual(results[-1]["rows"], [[str(rows), str(2 * rows)]])

    @unittest.skipUnless(EARLIER, "needs the binary of Weir 0.17 in WEIR_0_17")
    def test_a_cluster_of_0_17_gets_its_catalog_when_all_nodes_are_upgraded(self):
        self.tokens = {"admin": ""}
        with mock.patch.object(harness, "WEIR", EARLIER):
            self.start_nodes(3)
            self.weir("submit", self.script("old.sql", f"CREATE MATERIALIZED VIEW by_shop AS {BY_SHOP};"))
        self.sell()
        self.await_rows("SELECT shop, qty FROM by_shop", self.qty.items())
        for number in (2, 0):
            self.restart(number)
            self.await_rows("SELECT shop, qty FROM by_shop", self.qty.items(), node=2)
            for statement in (TICKS, f"CREATE MATERIALIZED VIEW by_rest AS {BY_REST}"):
                self.refused(statement, "require Weir 0.18 or later on every node", node=2)
        self.weir("submit", self.script("mixed.sql", f"CREATE MATERIALIZED VIEW mixed AS {BY_SHOP};"), "--parallelism", "3")
        self.await_rows("SELECT shop, qty FROM mixed", self.qty.items())
        self.restart(1)
        self.await_rows("SELECT shop, qty FROM by_shop", self.qty.items())
        self.sql(f"{TICKS} CREATE MATERIALIZED VIEW by_rest AS {BY_REST}")
        self.sell()
        self.await_by_rest()
        self.assertIn("is used by", self.weir("cancel", "old", status=1))
        self.weir("upgrade", "old", "old.sql")
        listen, http = free_addresses(2)
        seed = self.api("admin", "GET", "nodes")["nodes"][0]["address"]
        with mock.patch.object(harness, "WEIR", EARLIER):
            late = self.start("node", "--data", "late", "--listen", listen, "--http", http, "--join", seed)
        self.wait_until(lambda: "upgrade the node" in harness.printed_by(late), "the refusal")


def read(file):
    """A process or thread may end at any time."""
    try:
        return file.read_text()
    except OSError:
        return ""


if __name__ == "__main__":
    unittest.main()
