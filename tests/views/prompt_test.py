#!/usr/bin/env python3
"""`weir sql` on a terminal."""

import os
import pty
import select
import signal
import unittest

import views_test
from harness import WEIR
from run import SECONDS
from servers import has_module


class Prompt(views_test.ViewTest):
    def open_prompt(self, *words):
        process, self.terminal = pty.fork()
        if process == 0:
            os.chdir(self.folder)
            os.execve(WEIR, [WEIR, "sql", *words], {**self.environment, "HOME": str(self.folder), "TERM": "xterm"})
        self.addCleanup(os.close, self.terminal)
        self.addCleanup(os.waitpid, process, 0)
        self.addCleanup(os.killpg, process, signal.SIGKILL)
        self.type("", "weir> ")

    def type(self, keys, *expected):
        """Waits until these texts have been shown, in this order."""
        os.write(self.terminal, keys.encode())
        shown = b""
        for text in expected:
            while text.encode() not in shown:
                self.assertTrue(select.select([self.terminal], [], [], SECONDS)[0], f"{text} is not in {shown!r}")
                shown += os.read(self.terminal, 4096)
            shown = shown.partition(text.encode())[2]

    def test_definitions_last_and_statements_are_completed_recalled_and_interrupted(self):
        self.open_prompt()
        self.type("CREATE VIEW numbers AS\n", "  ... ")
        self.type("SELECT 6 AS n;\n", "weir> ")
        self.type("sele\t n * 7 FROM numb\t;\n", "+I[42]", "weir> ")
        self.type("SELECT UPPER('äö 日本');\n", "+I[ÄÖ 日本]", "weir> ")
        self.type("SELECT m FROM numbers;\n", "error", "weir> ")
        self.type("CREATE TABLE secret (a INT) WITH ('connector' = 'jdbc', 'password' = 'hunter2');\n", "weir> ")
        self.type("CREATE TABLE endless (a INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');\n", "weir> ")
        self.type("SELECT * FROM endless;\n", "+I[")
        self.type("\x03", "weir> ")
        self.type("SELECT n + 1 FROM numbers;\n", "+I[7]", "weir> ")
        history = self.folder / ".weir_history"
        self.assertNotIn("hunter2", history.read_text())
        self.assertEqual(history.stat().st_mode & 0o077, 0)

        self.open_prompt()
        self.type("\x1b[A", "n + 1 FROM numbers;")

    @unittest.skipUnless(has_module("parquet"), "needs the module parquet")
    def test_a_statement_changes_an_iceberg_catalog_once(self):
        self.open_prompt()
        self.type("CREATE CATALOG c WITH ('type' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = 'lake');\n", "weir> ")
        self.type("CREATE DATABASE c.old; USE c.old; USE `default`; DROP DATABASE old;\n", "weir> ")
        self.type("DROP TABLE IF EXISTS t; CREATE TABLE t (a INT); INSERT INTO t VALUES (1); ALTER TABLE t ADD b INT;\n", "weir> ")
        self.type("TABLE t;\n", "+I[1, null]", "weir> ")

    def test_with_a_node_it_reads_the_views_of_the_cluster(self):
        self.start_nodes(1)
        self.weir("submit", self.script("shops.sql", views_test.VIEWS), "--parallelism", "1")
        self.sell()
        self.wait_for_shops()
        self.open_prompt("--node", self.environment["WEIR_NODE"])
        self.type("SELECT nothing FROM sold;\n", "query:1:8", "weir> ")
        self.type("SELECT COUNT(*) * 1000 FROM by_s\t;\n", "23000", "weir> ")
        self.type("SET 'read' = 'live'; SELECT NULLIF(qty, 10)\nFROM sold WHERE qty = 10 LIMIT 1;\n", "NULL\r\n", "weir> ")
        self.type(views_test.ENDLESS + "; SELECT 6 * 7;\n")
        [busy] = views_test.wait_for_queries(self, self.nodes[0], 1)
        self.type("\x03", "weir> ")
        self.wait_until(lambda: busy not in views_test.query_processes(self.nodes[0]), "the query's end")
        self.type("SELECT 'never\n", "  ... ")
        self.type("\x03", "weir> ")
        self.type("SELECT 8 * 9;\n", "72", "weir> ")

    def test_with_a_node_it_changes_the_catalog(self):
        self.start_nodes(1)
        self.open_prompt("--node", self.environment["WEIR_NODE"])
        self.type("CREATE SECRET key\nAS 'hunter;2';\n", "\nCREATE SECRET", "weir> ")
        self.type("CREATE TABLE ticks (n INT) WITH ('connector' = 'datagen', 'rows-per-second' = '20');\n", "\nCREATE TABLE", "weir> ")
        view = "MATERIALIZED VIEW answers WITH ('parallelism.default' = '1') AS SELECT DISTINCT"
        self.type(f"CREATE {view} 6 * 7 FROM tic\t;\n", "\nCREATE MATERIALIZED VIEW", "weir> ")
        self.type("SELECT * FROM answ\t;\n", "42", "weir> ")
        self.type("DROP TABLE ticks;\n", "is used by materialized view 'answers'", "weir> ")
        self.type("DROP TABLE ticks CASCADE;\n", "cascades to", "weir> ")
        self.assertNotIn("hunter", (self.folder / ".weir_history").read_text())


if __name__ == "__main__":
    unittest.main()
