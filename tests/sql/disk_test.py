#!/usr/bin/env python3
"""State on disk as users meet it: in one process and on a cluster, killed, rescaled, moved between the backends, and refused."""

import os
import shutil
import signal
import unittest
from pathlib import Path

from harness import printed_by
from nodes import ClusterTest
from run import ON_DISK
from shop import FILTERED, STATE, TOTALS, ShopTest

RESUMED = ["--state-dir", "state", "--checkpoint-interval", "50ms", "--resume"]


def workers_of(node):
    return [int(pid) for task in Path(f"/proc/{node.pid}/task").iterdir() for pid in (task / "children").read_text().split()]


class OneProcess(ShopTest):
    def run_a_step(self, *options):
        job = self.start("sql", self.script("totals.sql", TOTALS), *options)
        self.sell()
        self.wait_for_totals()
        return job

    def copies(self):
        return list((self.folder / "state/scratch").glob("*.copy"))

    def test_totals_stay_exact_when_the_store_is_found_again_lost_or_damaged(self):
        def damage():
            for file in (self.folder / "state/scratch").glob("*/MANIFEST*"):
                file.write_bytes(b"x" * 100)

        for parallelism, mishap in [
            (2, None),
            (2, None),
            (2, damage),
            (3, None),
            (3, lambda: shutil.rmtree(self.folder / "state/scratch")),
        ]:
            job = self.run_a_step(*RESUMED, *ON_DISK, "--parallelism", str(parallelism))
            self.wait_for(job, self.copies, "a copy of the store")
            self.sell()
            self.kill(job)
            if mishap:
                mishap()
        self.run_a_step(*RESUMED, *ON_DISK, "--parallelism", "1")

    def test_savepoints_pass_between_the_backends(self):
        before = []
        for number, backend in enumerate([[], ON_DISK, []]):
            job = self.run_a_step(
                "--state-dir", f"state{number}", "--checkpoint-interval", "50ms", "--savepoint", f"saved{number}", *before, *backend
            )
            job.send_signal(signal.SIGTERM)
            self.assertEqual(job.wait(), 0, printed_by(job))
            before = ["--from-savepoint", f"saved{number}"]

    def test_a_join_that_changes_its_backend_is_not_taken_for_an_edited_one(self):
        joined = TOTALS.replace("FROM sales", "FROM sales JOIN (SELECT DISTINCT shop AS known FROM sales) ON shop = known")
        for backend in ON_DISK, [], ON_DISK:
            job = self.start("sql", self.script("joined.sql", joined), *RESUMED, *backend)
            self.sell()
            self.wait_for_totals()
            self.kill(job)
            self.assertNotIn("state '", printed_by(job))

    def test_an_operator_can_be_named(self):
        job = self.run_a_step(*RESUMED, "--state", f"disk:{STATE}", "--state-memory", "768")
        self.wait_for(job, self.copies, "a copy of the store")

    def test_options_that_make_no_sense_are_refused(self):
        (self.folder / "file").touch()
        for options, message in [
            (["--state", "rocksdb"], "--state wants memory, disk or disk:OPERATOR,..., not 'rocksdb'"),
            (["--state", "disk:"], "--state wants memory"),
            (["--state", "disk"], "--state disk needs --state-dir or --state-scratch"),
            (["--state-memory", "1GiB"], "--state-memory needs --state disk"),
            (["--state", "disk", "--state-memory", "0", *RESUMED], "--state-memory must be more than 0"),
            (["--state-scratch", "here"], "--state-scratch needs --state disk"),
            (["--state", "disk:sums", *RESUMED], "--state names an operator 'sums' that the job lacks; its operators are "),
            (["--state", "disk", "--state-scratch", "file"], "state cannot go to disk in "),
        ]:
            done = self.completed("sql", self.script("totals.sql", TOTALS), *options)
            self.assertNotEqual(done.returncode, 0, options)
            self.assertIn(message, done.stderr)


class Cluster(ClusterTest):
    def step(self, above=0):
        self.sell(above)
        self.wait_for_totals()

    def test_totals_stay_exact_through_every_change(self):
        self.start_nodes(3)
        self.weir("submit", self.script("totals.sql", TOTALS), "--parallelism", "3", *ON_DISK)
        self.step()
        self.wait_until(lambda: list(self.folder.glob("n*/jobs/1/scratch/*.copy")), "a copy of a store")

        self.sell()
        os.kill(next(pid for node in self.nodes for pid in workers_of(node)), signal.SIGKILL)
        self.step()

        for tasks in "4", "2":
            self.sell()
            self.assertIn("done", self.weir("rescale", "totals", tasks))
            self.step()

        self.sell()
        self.nodes[1].kill()
        self.step()

        self.weir("upgrade", "totals", self.script("edited.sql", FILTERED), "--accept", STATE)
        self.step(above=5)
        self.assertEqual(self.job("totals")["options"]["state.backend"], "disk")

        saved = str(self.folder / "saved")
        self.weir("savepoint", "totals", saved, "--wait")
        self.wait_until(lambda: not any((self.folder / node / "jobs/1/scratch").exists() for node in ("n0", "n2")), "the end of the stores")
        self.weir("submit", "edited.sql", "--from-savepoint", saved, "--parallelism", "3", *ON_DISK)
        self.step(above=5)
        self.weir("cancel", "edited")


if __name__ == "__main__":
    unittest.main()
