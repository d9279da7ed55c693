#!/usr/bin/env python3
"""200 seeded random edits of running queries, with kills during their backfills and with concurrent readers.

CTest runs each job as a test of its own, as in `backfill_long.py ManyEdits.test_job_3`.
"""

import unittest

import random_edits
from run import SEED

JOBS, EDITS = 20, 10


class ManyEdits(random_edits.RandomEdits):
    pass


def job_test(number):
    def test(self):
        self.run_edits(f"{SEED}/{number}", EDITS, nodes=2 if number % 4 == 3 else 1)
        print(dict(self.counts), flush=True)

    return test


for job in range(JOBS):
    setattr(ManyEdits, f"test_job_{job}", job_test(job))

if __name__ == "__main__":
    unittest.main()
