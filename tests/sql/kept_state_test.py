#!/usr/bin/env python3
"""State that a release stored for a script opens whole: the script goes on from it, and ends with the rows of an undisturbed run.

usage: kept_state_test.py --make tests/compat/VERSION      once, with that release's binary in the variable WEIR
"""

import gzip
import shutil
import sys
import unittest
from pathlib import Path

import written_rows
from every_state import STEPS, EveryStateTest, add_input, script_text
from harness import printed_by
from run import SECONDS

COMPAT = Path(__file__).resolve().parents[1] / "compat"
MADE_IN = Path("/tmp/weir-kept-sql")  # the state names its files by this path
STORED_STEPS = 3


class KeptState(EveryStateTest):
    def go_on(self, kept, stored, *options):
        (self.folder / "stored").mkdir()
        (self.folder / "stored/data.mdb").write_bytes(gzip.decompress((kept / f"{stored}.mdb.gz").read_bytes()))
        (self.folder / "every.sql").write_text((kept / "every.sql").read_text().replace(str(MADE_IN), str(self.folder)))
        for step in range(STEPS):
            add_input(self.folder, step)
        wanted = self.undisturbed_rows()
        before = written_rows.load(kept / "written.rows")

        def got():
            self.assertIsNone(process.poll(), printed_by(process))
            rows = self.written()
            rows.update(before)
            return rows

        process = self.start("sql", "every.sql", f"--moved={MADE_IN}={self.folder}", "--checkpoint-interval=200ms", *options)
        self.wait_for_rows(wanted, got)
        self.assertNotRegex(printed_by(process), "differs|warning")

    def test_a_checkpoint_of_the_first_release_is_resumed(self):
        self.go_on(COMPAT / "sql-1", "state", "--state-dir=stored", "--resume", "--parallelism=2")

    def test_its_savepoint_serves_another_parallelism(self):
        self.go_on(COMPAT / "sql-1", "savepoint", "--state-dir=state", "--from-savepoint=stored", "--parallelism=3")


def make(kept):
    maker = EveryStateTest()
    maker.setUp()
    maker.folder = MADE_IN
    MADE_IN.mkdir()
    maker.addCleanup(shutil.rmtree, MADE_IN)
    try:
        (MADE_IN / "every.sql").write_text(script_text(MADE_IN))
        add_input(MADE_IN, 0)
        process = maker.start(
            "sql", "every.sql", "--state-dir=state", "--savepoint=savepoint", "--parallelism=2", "--checkpoint-interval=2s"
        )
        for step in range(STORED_STEPS):  # in checkpoints of their own, so that the last one has changes and deletions
            if step > 0:
                add_input(MADE_IN, step)
            maker.wait_for(process, lambda step=step: maker.has_read(step), "the rows")
        process.terminate()
        maker.assertEqual(process.wait(SECONDS), 0)
        kept.mkdir()
        shutil.copy(MADE_IN / "every.sql", kept)
        for stored in "state", "savepoint":
            (kept / f"{stored}.mdb.gz").write_bytes(gzip.compress((MADE_IN / stored / "data.mdb").read_bytes(), mtime=0))
        written_rows.record(MADE_IN / "out", kept / "written.rows")
    finally:
        maker.doCleanups()


if __name__ == "__main__":
    if sys.argv[1:2] == ["--make"]:
        make(Path(sys.argv[2]))
    else:
        unittest.main()
