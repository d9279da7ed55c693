#!/usr/bin/env python3
"""Three nodes go from this release to the next, one by one, while jobs run. The next release is this build with another number in it."""

import json
import re
import signal
import unittest
from pathlib import Path
from unittest import mock

import harness
from nodes import ClusterTest
from run import SECONDS
from shop import TOTALS

BUILD = Path(harness.WEIR).resolve().parents[1]


class RollingUpgrade(ClusterTest):
    work = ("--slots", "3", "--worker-threads", "1", "--checkpoint-interval", "300ms")

    def setUp(self):
        super().setUp()
        self.version = re.search(r"\d+\.\d+\.\d+", self.weir("--version"))[0]

    def of_later_release(self, file, series_ahead=1):
        major, minor, patch = self.version.split(".")
        later = f"{major}.{int(minor) + series_ahead}.{patch}"
        self.assertEqual(len(later), len(self.version), "the file cannot be rewritten in place")
        copy = self.folder / later / file.parent.name / file.name
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(file.read_bytes().replace(self.version.encode(), later.encode()))
        copy.chmod(0o755)
        if not (modules := self.folder / later / "lib").exists():
            modules.symlink_to(BUILD / "lib")
        return copy

    def start_again(self, number, program):
        self.nodes[number].send_signal(signal.SIGTERM)
        self.assertEqual(self.nodes[number].wait(SECONDS), 0)
        with mock.patch.object(harness, "WEIR", program):
            self.nodes[number] = self.start(*self.nodes[number].args[1:])

    def upgrade_node(self, number, program):
        self.start_again(number, program)
        self.wait_for(self.nodes[number], lambda: self.nodes_up() == len(self.nodes), "the node")

    def assert_never_restarted(self, name):
        job = self.job(name)
        self.assertEqual((job["status"], job["restarts"]), ("running", 0), job)
        self.assertEqual({change["status"] for change in json.loads(self.weir("changes", name, "--json"))["changes"]}, {"done"})

    def test_a_script_runs_on(self):
        self.start_nodes(3)
        later = self.of_later_release(Path(harness.WEIR))
        self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "5")
        self.sell()
        self.wait_for_totals()
        for number in range(3):
            self.sell()
            self.upgrade_node(number, later)
            self.sell()
            self.wait_for_totals()
        self.assertNotIn(self.version, self.weir("nodes", "--json"))
        self.assert_never_restarted("totals")

    def test_a_compiled_job_keeps_to_its_release_until_it_gets_a_new_bundle(self):
        bundle = BUILD / "lib/jobs/visits.so"
        self.start_nodes(3)
        later = self.of_later_release(Path(harness.WEIR))
        self.weir("submit", bundle, "--set", "count=1000000000", "--set", f"output={self.folder}/visits.csv", "--parallelism", "3")
        self.wait_until(lambda: self.job("visits")["status"] == "running", "the job")
        self.upgrade_node(0, later)
        self.upgrade_node(1, later)
        self.assertIn("only nodes of Weir", self.weir("rescale", "visits", "4", "--dry-run", status=None))

        self.weir("upgrade", "visits", self.of_later_release(bundle), "--node", self.environment["WEIR_NODE"].split(",")[0])
        self.upgrade_node(2, later)
        self.assert_never_restarted("visits")
        self.weir("stop", "visits", "--wait")
        counts = {}
        for key, count in re.findall(r"(?m)^(\d+),(\d+)$", (self.folder / "visits.csv").read_text()):
            counts.setdefault(key, []).append(int(count))
        self.assertEqual(len(counts), 100)
        for seen in counts.values():
            self.assertEqual(sorted(seen), list(range(1, len(seen) + 1)))

    def test_a_release_that_is_no_neighbour_is_refused(self):
        self.start_nodes(2)
        self.start_again(1, self.of_later_release(Path(harness.WEIR), series_ahead=2))
        self.wait_until(lambda: "only neighbouring releases form a cluster" in harness.printed_by(self.nodes[1]), "the refusal")


if __name__ == "__main__":
    unittest.main()
