"""Which rows are late is a function of the input: a row is compared with the watermark of its own file just before it."""

import os
import re
import unittest
from collections import Counter

from harness import WeirTest

RUNS = int(os.environ.get("WEIR_RUNS", "1"))  # at each parallelism
DELAY_MS = 2000
STEP_MS = 200
TUMBLED = "TABLE(TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '10' SECOND))"
HOPPED = "TABLE(HOP(TABLE t, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '20' SECOND))"
NEAR = "a.k = b.k AND b.ts BETWEEN a.ts - INTERVAL '2' SECOND AND a.ts + INTERVAL '2' SECOND"


def counts(windows):
    return f"SELECT k, UNIX_TIMESTAMP(CAST(window_end AS STRING)), COUNT(*) FROM {windows} GROUP BY k, window_start, window_end"


QUERIES = {
    "cumulate": counts("TABLE(CUMULATE(TABLE t, DESCRIPTOR(ts), INTERVAL '5' SECOND, INTERVAL '20' SECOND))"),
    "session": counts("TABLE(SESSION(TABLE t PARTITION BY k, DESCRIPTOR(ts), INTERVAL '2' SECOND))"),
    "unbounded over": "SELECT id, COUNT(*) OVER (PARTITION BY k ORDER BY ts) FROM t",
    "bounded over": "SELECT id, COUNT(*) OVER (PARTITION BY k ORDER BY ts RANGE INTERVAL '5' SECOND PRECEDING) FROM t",
    "window join": f"""SELECT a.id, b.id FROM (SELECT * FROM {TUMBLED}) a JOIN (SELECT * FROM {TUMBLED}) b
        ON a.k = b.k AND a.window_start = b.window_start AND a.window_end = b.window_end""",
    "interval join": f"SELECT a.id, b.id FROM t a JOIN t b ON {NEAR}",
    "window on an outer interval join": f"""SELECT k, COUNT(*), COUNT(other), SUM(id)
        FROM (SELECT a.id, a.k, a.ts, b.id AS other FROM t a LEFT JOIN (SELECT * FROM t WHERE MOD(id, 2) = 0) b ON {NEAR})
        GROUP BY k, TUMBLE(ts, INTERVAL '10' SECOND)""",
    "union": """SELECT COUNT(*), SUM(id) FROM (SELECT * FROM t UNION ALL SELECT * FROM t WHERE k > 3)
        GROUP BY TUMBLE(ts, INTERVAL '10' SECOND)""",
    "window top-n": f"""SELECT id FROM (
        SELECT id, ROW_NUMBER() OVER (PARTITION BY k, window_start, window_end ORDER BY id DESC) AS place FROM {TUMBLED})
        WHERE place <= 2""",
}


class LatenessTest(WeirTest):
    def write_files(self, count):
        """Returns the rows of each file. One row in twenty is far behind the others, and no two have the same time."""
        self.path = f"files-{count}"
        (self.folder / self.path).mkdir()
        files = [[] for _ in range(count)]
        times = set()
        for number in range(4000):
            lag = self.chance.randrange(1500) + (self.chance.random() < 0.05) * self.chance.randrange(3000, 30000)
            ms = 100_000 + 100 * number - lag
            if ms not in times:
                times.add(ms)
                self.chance.choice(files).append((number, self.chance.randrange(10), ms))
        for number, rows in enumerate(files):
            (self.folder / self.path / f"{number}.csv").write_text("".join(f"{row[0]},{row[1]},{row[2]}\n" for row in rows))
        return files

    def rows_of(self, query, tasks):
        script = f"""
            CREATE TABLE t (id INT, k INT, ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts - INTERVAL '2' SECOND)
            WITH ('connector' = 'filesystem', 'path' = '{self.path}', 'format' = 'csv'); {query};"""
        done = self.completed("sql", "--quiet", "--parallelism", str(tasks), "-e", script)
        self.assertEqual(done.returncode, 0, done.stderr)
        return sorted(re.findall(r"\+I\[(.*)\]", done.stdout))

    def assert_one_result(self, query, wanted=None):
        wanted = wanted or self.rows_of(query, 1)
        self.assertTrue(wanted)
        for tasks in [1, 2, 5] * RUNS:
            rows = self.rows_of(query, tasks)
            self.assertEqual((len(rows), set(rows) ^ set(wanted)), (len(wanted), set()), f"at parallelism {tasks}")

    def test_a_row_counts_in_the_windows_that_its_own_file_has_not_closed(self):
        files = self.write_files(3)
        for windows, size, slide in [(TUMBLED, 10_000, 10_000), (HOPPED, 20_000, 5000)]:
            wanted = Counter()
            for rows in files:
                watermark = -STEP_MS - 1
                for _, key, ms in rows:
                    first_end = ms // slide * slide + slide
                    wanted.update((key, end // 1000) for end in range(first_end, first_end + size, slide) if end - 1 > watermark)
                    if ms - DELAY_MS > watermark + STEP_MS:
                        watermark = ms - DELAY_MS
            with self.subTest(windows):
                self.assert_one_result(counts(windows), sorted(f"{key}, {end}, {count}" for (key, end), count in wanted.items()))

    def test_every_operator_gives_one_result_at_any_parallelism(self):
        for count in (1, 3):
            self.write_files(count)
            for name, query in QUERIES.items():
                with self.subTest(name, files=count):
                    self.assert_one_result(query)

    def test_the_rows_of_a_single_file_keep_their_order(self):
        self.write_files(1)
        self.assert_one_result(f"SELECT k, LISTAGG(CAST(id AS STRING), ' ') FROM {HOPPED} GROUP BY k, window_start, window_end")


class Explain(WeirTest):
    def test_a_window_after_a_bounded_over_depends_on_arrival_order(self):
        plan = self.weir(
            "sql",
            "-e",
            """
            CREATE TABLE t (v INT, ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = '.', 'format' = 'csv');
            CREATE VIEW sums AS SELECT ts, SUM(v) OVER (ORDER BY ts RANGE INTERVAL '1' MINUTE PRECEDING) AS s FROM t;
            EXPLAIN SELECT MAX(s) FROM TUMBLE(TABLE sums, DESCRIPTOR(ts), INTERVAL '1' HOUR) GROUP BY window_start, window_end""",
        )
        self.assertIn("depends on arrival order (late rows after OVER or ORDER BY)", plan)


if __name__ == "__main__":
    unittest.main()
