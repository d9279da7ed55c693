#!/usr/bin/env python3
"""What the README's first command gives: the demo's table, and a binary that says what it lacks."""

import csv
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from harness import WEIR

ROOT = Path(__file__).resolve().parents[2]
BUILD = Path(WEIR).parents[1]


def run(*command):
    return subprocess.run(command, capture_output=True, text=True, check=False)


class Demo(unittest.TestCase):
    def setUp(self):
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        (self.folder / "bin").mkdir()
        self.alone = shutil.copy(WEIR, self.folder / "bin")

    def test_the_table_has_column_names_and_all_rows_in_order(self):
        done = run(ROOT / "deploy/demo-sql", self.alone, self.folder, "--parallelism", "3")
        self.assertEqual(done.returncode, 0, done.stderr)
        header, _, *rows = (line.split() for line in done.stdout.splitlines())
        written = [row for part in self.folder.glob("worst_origins/*.csv") for row in csv.DictReader(part.read_text().splitlines())]
        self.assertEqual((header, len(written)), (list(written[0]), 900))
        self.assertEqual(
            [(row[0], int(row[1]), row[2], row[-1]) for row in rows],
            sorted((row["day_end"][:10], int(row["place"]), row["airport"], row["departures"]) for row in written),
        )

    def test_version_and_errors_name_the_profile_of_this_build(self):
        cache = dict(re.findall(r"^(\w+):\w+=(.*)", (BUILD / "CMakeCache.txt").read_text(), re.MULTILINE))
        sanitizer = cache["WEIR_SANITIZE"]
        option = f" --sanitize {sanitizer}" if sanitizer != "off" else " --quick" if cache["WEIR_QUICK"] == "ON" else ""
        self.assertEqual("not fully optimized" in run(WEIR, "version").stdout, bool(option) or cache["CMAKE_BUILD_TYPE"] != "Release")

        table = f"CREATE TABLE t (n INT) WITH ('connector' = 'filesystem', 'path' = '{self.folder}', 'format' = 'parquet');"
        for words in (["sql", "-e", table + "SELECT n FROM t;"], ["worker", "--describe", BUILD / "lib/jobs/word_count.so"]):
            self.assertIn(f"deploy/build{option} --without-tests weir'", run(self.alone, *words).stderr)


if __name__ == "__main__":
    unittest.main()
