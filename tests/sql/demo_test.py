#!/usr/bin/env python3
"""The program of `deploy/demo --sql` gives the same rows as `weir sql`."""

import os
import pathlib
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
WEIR = pathlib.Path(os.environ.get("WEIR", ROOT / "build/bin/weir"))


def flights(*command):
    """Returns the printed lines and the lines of the written files."""
    with tempfile.TemporaryDirectory() as out:
        words = [*command, ROOT / "examples/flights.sql", "--DATA", ROOT / "examples/data", "--OUT", out]
        printed = subprocess.run(words, stdout=subprocess.PIPE, text=True, check=True).stdout
        written = {line for path in pathlib.Path(out).glob("*/[!._]*") for line in path.read_text().splitlines()}
    return sorted(printed.splitlines()), written


class Demo(unittest.TestCase):
    def test_rows_equal_those_of_weir_sql(self):
        expected = flights(WEIR, "sql")
        self.assertGreater(len(expected[1]), 800)
        self.assertEqual(flights(WEIR.with_name("sql_demo"), "--script"), expected)


if __name__ == "__main__":
    unittest.main()
