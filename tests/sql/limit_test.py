#!/usr/bin/env python3
"""A job over unbounded input ends at its LIMIT. The tests of the message queues show what stays on their servers."""

import unittest

from servers import ScriptTest, rows_among, rows_printed_by

ENDLESS = """CREATE TABLE t (n INT, ts AS LOCALTIMESTAMP, WATERMARK FOR ts AS ts)
    WITH ('connector' = 'datagen', 'rows-per-second' = '1000', 'fields.n.min' = '1', 'fields.n.max' = '9');"""
FILES = "CREATE TABLE t (n INT) WITH ('connector' = 'filesystem', 'path' = 'in', 'format' = 'csv', 'source.monitor-interval' = '20 ms');"


class Limits(ScriptTest):
    def add_file(self, *numbers):
        (self.folder / "in").mkdir(exist_ok=True)
        (self.folder / "new").write_text("".join(f"{n}\n" for n in numbers))
        (self.folder / "new").rename(self.folder / f"in/{numbers[0]}")

    def test_a_job_ends_when_no_further_row_can_reach_a_sink(self):
        queries = {
            "SELECT n FROM t WHERE n > 5 LIMIT 3 OFFSET 2": 3,
            "SELECT n FROM t LIMIT 0": 0,
            "SELECT a.n FROM t a JOIN t b ON a.n = b.n LIMIT 4": 4,
            "SELECT COUNT(*) FROM t GROUP BY TUMBLE(ts, INTERVAL '0.01' SECOND) LIMIT 2": 2,
            "(SELECT n FROM t LIMIT 2) UNION ALL (SELECT n FROM t LIMIT 50)": 52,
            "SELECT n FROM (SELECT n FROM t LIMIT 1000000000) WHERE n > 1 LIMIT 2": 2,
        }
        for query, count in queries.items():
            with self.subTest(query):
                self.assertEqual(len(rows_among(self.weir("sql", "--parallelism=2", stdin=ENDLESS + query))), count)

    def test_a_source_with_another_reader_continues(self):
        self.add_file(1, 2)
        job = self.follow(FILES + "(SELECT -n FROM t LIMIT 1) UNION ALL SELECT n FROM t")
        self.wait_for(job, lambda: len(rows_printed_by(job)) == 3, "the first rows")
        self.add_file(3)
        self.assertCountEqual(self.first_rows(job, 4), ["+I[-1]", "+I[1]", "+I[2]", "+I[3]"])

    def test_a_restored_limit_keeps_its_count(self):
        script = FILES + "SELECT n FROM t LIMIT 3"
        self.add_file(1, 2)
        job = self.run_on(script, 2)
        self.wait_for(job, lambda: len(rows_printed_by(job)) == 2, "the first rows")
        job.terminate()
        self.wait_until(lambda: job.poll() == 0, "the stop")
        self.add_file(3, 4)
        self.assertEqual(rows_among(self.weir("sql", "job.sql", "--state-dir=state", "--resume", "--savepoint=full")), ["+I[3]"])
        self.assertEqual(rows_among(self.weir("sql", "job.sql", "--state-dir=other", "--from-savepoint=full")), [])


if __name__ == "__main__":
    unittest.main()
