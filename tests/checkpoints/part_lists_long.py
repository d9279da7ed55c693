#!/usr/bin/env python3
"""Checkpoints with part lists on real nodes: through kills, lost disks, changes, savepoints and an upgrade from the previous release."""

import json
import os
import shutil
import unittest
from collections import Counter
from unittest import mock

import harness
from harness import printed_by
from nodes import ClusterTest
from run import SECONDS

PREVIOUS = os.environ.get("WEIR_PREVIOUS")
# How many shops have each total. A part that is lost or applied out of order shows when every shop sells again.
HISTOGRAM = """
INSERT INTO totals SELECT 'all', qty, COUNT(*) FROM (SELECT shop, SUM(qty) AS qty FROM sales GROUP BY shop) GROUP BY qty;
"""
OPTIONS = ["--parallelism", "6", "--state", "disk", "--state-memory", "64KiB"]


class PartLists(ClusterTest):
    work = ("--slots", "6", "--worker-threads", "1", "--checkpoint-interval", "100ms")
    shops = 30_000
    parts = 1200  # a table with more than 1,024 has lists

    def sell_in(self, shops):
        self.files += 1
        self.qty.update(shops)
        (self.folder / "next").write_text("".join(f'{{"shop":"{shop}","qty":1}}\n' for shop in shops))
        (self.folder / "next").rename(self.folder / f"sales/{self.files}.json")

    def check_all_shops(self):
        self.sell_in(range(self.shops))
        wanted = {f'{{"qty":{qty},"sales":{count},"shop":"all"}}': 1 for qty, count in Counter(self.qty.values()).items()}
        self.wait_until(lambda: self.written() == wanted, "the totals")

    def grow(self):
        def has_enough_parts():
            self.sell_in(self.chance.sample(range(self.shops), 30))
            return (self.job("totals").get("newest_checkpoint") or {}).get("parts", 0) > self.parts

        self.wait_until(has_enough_parts, "a checkpoint with many parts")

    def begin(self):
        self.start_nodes(3)
        self.weir("submit", self.script("totals.sql", HISTOGRAM), *OPTIONS)
        self.check_all_shops()
        self.grow()

    def times_said(self, words):
        return sum(printed_by(process).count(words) for process in self.started)

    def start_again(self, number):
        self.nodes[number] = self.start(*self.nodes[number].args[1:])

    def await_repair(self, number):
        self.wait_until(lambda: self.times_said("are fully replicated again") >= number, "the copies")

    def test_state_survives_the_loss_of_every_disk_in_turn(self):
        self.begin()
        for number in range(3):
            repairs = self.times_said("are fully replicated again")
            self.sell_in(range(30))
            self.kill(self.nodes[number])
            self.await_repair(repairs + 1)
            shutil.rmtree(self.folder / f"n{number}/jobs")
            self.start_again(number)
            self.wait_until(lambda: self.nodes_up() == 3, "the node")
        self.assertIn("done", self.weir("rescale", "totals", "4"))
        self.check_all_shops()
        self.assertEqual(self.times_said("cannot be copied") + self.times_said("invalid message"), 0)

    def test_a_savepoint_after_a_rescale_and_a_kill_of_all_nodes_has_all_state(self):
        self.begin()
        self.assertIn("done", self.weir("rescale", "totals", "7"))
        for node in self.nodes:
            self.kill(node)
        for number in range(3):
            self.start_again(number)
        self.wait_until(lambda: self.nodes_up() == 3, "the nodes")
        saved = str(self.folder / "saved")
        self.weir("savepoint", "totals", saved, "--keep-running", "--wait")
        self.assertGreater(json.loads(self.weir("checkpoints", "totals", "--json"))["checkpoints"][0]["parts"], self.parts)
        self.weir("cancel", "totals", "--wait", status=None)
        self.weir("submit", "totals.sql", "--from-savepoint", saved, "--parallelism", "3")
        self.check_all_shops()

    @unittest.skipUnless(PREVIOUS, "needs the binary of the previous release in WEIR_PREVIOUS")
    def test_a_rolling_upgrade_keeps_the_state(self):
        with mock.patch.object(harness, "WEIR", PREVIOUS):
            self.begin()
        for number in (1, 0, 2):
            self.nodes[number].terminate()
            self.assertEqual(self.nodes[number].wait(SECONDS), 0)
            self.start_again(number)
            self.wait_until(lambda: self.nodes_up() == 3, "the node")
            self.grow()
        self.parts *= 2
        self.grow()
        self.assertEqual(self.job("totals")["restarts"], 0)
        self.kill(self.nodes[1])
        self.assertIn("done", self.weir("rescale", "totals", "4"))
        self.check_all_shops()


if __name__ == "__main__":
    unittest.main()
