#!/usr/bin/env python3
"""A checkpoint directory that an earlier release wrote, with part lists and with index pages in packs, is restored and continued.

usage: kept_bucket_test.py --make tests/compat/bucket-VERSION      once, with that release's binary in the variable WEIR
"""

import os
import re
import shutil
import subprocess
import sys
import unittest
from pathlib import Path
from unittest import mock

import harness
from disasters import DisasterTest

COMPAT = Path(__file__).resolve().parents[1] / "compat"
SCRIPT = """CREATE TABLE posted (k STRING) WITH ('connector' = 'http-ingest', 'format' = 'json');
CREATE MATERIALIZED VIEW squares AS SELECT SUM(n * n) FROM (SELECT COUNT(*) AS n FROM posted GROUP BY RPAD(k, 2000, ' '));"""
ALL_KEYS, FEW_KEYS = range(4000), range(20)
STORED_POSTS = [ALL_KEYS] + [FEW_KEYS] * 40  # each gets a checkpoint of its own
TASKS = 16
LIST_IN_PAGE = rb"\0{7}[\0-\x0f]\0{4}\x80\0{3}\0{5}"  # its task, its sequence number, and the start of its offset


class KeptBucket(DisasterTest):
    def post(self, keys):
        rows = "".join(f'{{"k":"{key}"}}\n' for key in keys).encode()
        self.assertEqual(self.status("admin", "POST", "ingest/posted", rows), 200)
        self.qty.update(keys)

    def await_squares(self):
        self.await_rows("TABLE squares", [[sum(n * n for n in self.qty.values())]])

    def fill_bucket(self):
        self.new_cluster(1, slots=TASKS)
        (self.folder / "squares.sql").write_text(SCRIPT)
        self.weir("submit", "squares.sql", "--parallelism", str(TASKS), "--state", "disk", "--state-memory", "64KiB")
        self.await_upload(1)
        for keys in STORED_POSTS:
            self.post(keys)
        self.await_upload(1)
        self.destroy_cluster()
        self.assertTrue(re.search(LIST_IN_PAGE, b"".join(file.read_bytes() for file in self.bucket.glob("jobs/*/1/data/*"))))

    def unpack(self, name):
        subprocess.run(["tar", "-xf", COMPAT / name, "-C", self.bucket], check=True)
        for keys in STORED_POSTS:
            self.qty.update(keys)

    def restore_and_post(self, keys, *options, slots):
        self.new_cluster(1, *options, slots=slots)
        self.restore()
        self.await_squares()
        self.await_upload(1)
        self.post(keys)
        self.await_squares()

    def test_a_bucket_of_release_0_20_is_continued_and_restored_again(self):
        self.unpack("bucket-0.20.tar.gz")
        earlier = set(self.bucket.glob("jobs/*/1/data/*"))
        self.restore_and_post(FEW_KEYS, "--checkpoint-deletion-delay", "0s", slots=TASKS)
        self.await_upload(1)
        self.destroy_cluster()
        kept = earlier & set(self.bucket.glob("jobs/*/1/data/*"))
        self.assertTrue(0 < len(kept) < len(earlier), "some packs are reused, and the others deleted")
        self.restore_and_post(ALL_KEYS, slots=3)

    @unittest.skipUnless(os.environ.get("WEIR_PREVIOUS"), "WEIR_PREVIOUS does not name the previous release")
    def test_the_previous_release_and_this_one_write_a_bucket_in_turn(self):
        self.unpack("bucket-0.20.tar.gz")
        for binary in [harness.WEIR, os.environ["WEIR_PREVIOUS"]] * 2:
            with mock.patch.object(harness, "WEIR", binary):
                self.restore_and_post(FEW_KEYS, slots=TASKS)
                self.destroy_cluster()
        self.restore_and_post(ALL_KEYS, slots=3)


def make(kept):
    maker = KeptBucket()
    maker.setUp()
    try:
        maker.fill_bucket()
        shutil.make_archive(kept, "gztar", maker.bucket)
    finally:
        maker.doCleanups()


if __name__ == "__main__":
    if sys.argv[1:2] == ["--make"]:
        make(sys.argv[2])
    else:
        unittest.main()
