#!/usr/bin/env python3
"""200 seeded random edits of running queries, with kills during their backfills and with concurrent readers. It prints the pauses."""

import statistics
import unittest

import backfills
from run import SEED

JOBS, EDITS = 10, 20
finished = []


class ManyEdits(backfills.RandomEdits):
    @classmethod
    def tearDownClass(cls):
        pauses = sorted(pause for test in finished for pause in test.pauses)
        if pauses:
            kills, reads = sum(test.kills for test in finished), sum(test.reads for test in finished)
            print(f"\n{EDITS * len(finished)} edits, {kills} kills, {reads} reads")
            print(f"{len(pauses)} pauses without a kill: median {statistics.median(pauses)} ms, longest {pauses[-1]} ms")


def job_test(number):
    def test(self):
        self.run_edits(f"{SEED}/{number}", EDITS, nodes=1 + number % 2)
        finished.append(self)

    return test


for job in range(JOBS):
    setattr(ManyEdits, f"test_job_{job}", job_test(job))

if __name__ == "__main__":
    unittest.main()
