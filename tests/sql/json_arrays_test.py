#!/usr/bin/env python3
"""Files whose lines are long JSON arrays, which are read in parts."""

import gzip
import json
import re
import unittest

from effort import effort
from harness import WeirTest, printed_by, worker_memory
from run import SECONDS
from tables_test import files, table

WORD = 'a,]}"\\'  # would end a part outside a string
PRINT = files("t", "n INT, word STRING", "json") + table("o", "n INT", {"connector": "print"}) + "INSERT INTO o SELECT n FROM t"


def array(numbers, word=WORD):
    return json.dumps([{"n": n, "word": word, "nested": [1, {"a": 2}]} for n in numbers])


def numbers_in(printed):
    return [int(n) for n in re.findall(r"\+I\[(\d+)\]", printed)]


class JsonArrays(WeirTest):
    def sql(self, script, *options, status=0):
        return self.weir("sql", "--parallelism", "1", "--max-failures", "1", *options, "-e", script, status=status)

    def test_sparse_rows_take_bounded_memory(self):
        columns = ", ".join(f"c{i} STRING" for i in range(200))
        script = files("t", columns, "json") + table("o", columns, {"connector": "blackhole"}) + "INSERT INTO o SELECT * FROM t"
        for lines, objects in (1, 300_000), (300, 1000):
            (self.folder / "t").write_text((json.dumps([{}] * objects) + "\n") * lines)
            self.assertIn("300000 out", self.sql(script, *worker_memory("256MiB")))

    def test_an_array_may_be_longer_than_a_row(self):
        (self.folder / "t").write_text(array(range(2000), "x" * 9000) + '\n{"n": 2000}\n\n ' + array(range(2001, 3025)))
        self.assertEqual(numbers_in(self.sql(PRINT)), list(range(3025)))

    def test_errors_have_the_line_of_the_file(self):
        whole = array(range(2048))
        for broken in whole[:-1], whole[:-1] + ",", whole[:-1] + ",3]", ',{"n": 1}':
            (self.folder / "t").write_text(f"{whole}\n{broken}")
            self.assertIn("t:2:", self.sql(PRINT, status=1))

    def test_a_job_resumes_within_an_array(self):
        text = array(range(30_000)) + "\n" + array(range(30_000, 33_000))
        for name, content in {"plain": text.encode(), "gzip": gzip.compress(text.encode(), 1), "utf-16": text.encode("utf-16")}.items():
            with self.subTest(name):
                (self.folder / "t").write_bytes(content)
                state, printed = ["--state-dir", name, "--resume"], ""
                for _ in range(effort(2, 6)):
                    job = self.start("sql", "--parallelism", "1", *state, "-e", "SET 'weir.source.rows-per-second' = '3';" + PRINT)
                    self.wait_for(job, lambda job=job: numbers_in(printed_by(job)), "rows")
                    job.terminate()
                    self.assertEqual(job.wait(SECONDS), 0)
                    printed += printed_by(job)
                self.assertTrue(numbers_in(printed + self.sql(PRINT, *state)) == list(range(33_000)))


if __name__ == "__main__":
    unittest.main()
