#!/usr/bin/env python3
"""Tokens, owners and confinement hold at each step of a rolling upgrade from the previous release."""

import os
import unittest
from unittest import mock

import harness
from run import SECONDS
from shop import TOTALS
from tokens import TokensTest

PREVIOUS = os.environ.get("WEIR_PREVIOUS")


@unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
class RollingUpgrade(TokensTest):
    def await_status(self, user, status):
        self.wait_until(lambda: {self.status(user, "GET", "jobs", node=node) for node in range(3)} == {status}, f"{status} for {user}")

    def check_through(self, node):
        address = ["--node", self.environment["WEIR_NODE"].split(",")[node]]
        self.tokens["carol"] = self.completed("token", "create", "carol", "--role", "developer", *address).stdout.strip()
        self.await_status("carol", 200)
        with self.acting_as("carol"):
            self.assertIn("belongs to 'alice'", self.weir("cancel", "totals", *address, status=1))
            self.assertIn("permission denied", self.weir("submit", "outside.sql", *address, status=2))
        with self.acting_as("alice"):
            self.weir("limit", "totals", "sales", str(100_000 + node), *address)
            self.weir("upgrade", "totals", "totals.sql", *address)
            self.assertIn("already has the name", self.weir("submit", "totals.sql", *address, status=1))
        self.sell()
        self.wait_for_totals()
        with self.acting_as("chart"):
            self.wait_until(lambda: str(self.qty.total()) in self.weir("query", "TABLE sold", *address), "the view")
        self.weir("token", "revoke", "carol", *address)
        self.await_status("carol", 401)

    def test_roles_hold_through_every_node(self):
        self.script("totals.sql", TOTALS + "CREATE MATERIALIZED VIEW sold AS SELECT SUM(qty) AS qty FROM sales;")
        self.script("outside.sql", f"SELECT * FROM sales /*+ OPTIONS('path' = '{self.folder}/token') */;")
        with mock.patch.object(harness, "WEIR", PREVIOUS):
            self.start_cluster(3)
            with self.acting_as("alice"):
                self.weir("submit", "totals.sql", "--parallelism", "3")
        self.sell()
        self.wait_for_totals()
        for number in (1, 0, 2):
            self.nodes[number].terminate()
            self.assertEqual(self.nodes[number].wait(SECONDS), 0)
            self.nodes[number] = self.start(*self.nodes[number].args[1:])
            self.wait_until(lambda: self.nodes_up() == 3, "the node")
            for node in range(3):
                self.check_through(node)
        self.assertEqual(self.job("totals")["restarts"], 0)
        self.assertRegex(self.weir("changes", "totals"), "alice +'sales' at most")


if __name__ == "__main__":
    unittest.main()
