"""Watermarks of input that does not end, which a case cannot show."""

import unittest

from harness import WeirTest, printed_by


class WatermarkTest(WeirTest):
    def test_a_silent_file_gets_the_watermark_that_is_less_than_a_step_ahead(self):
        (self.folder / "a.csv").write_text("2025-05-06 08:00:00.900\n2025-05-06 08:00:01.050\n")
        script = f"""
            CREATE TABLE t (ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = '{self.folder}', 'format' = 'csv', 'source.monitor-interval' = '1 s');
            SET 'parallelism.default' = '1';
            SELECT window_end, COUNT(*) FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' SECOND) GROUP BY window_start, window_end;"""
        job = self.start("sql", "--quiet", "-e", script)
        self.wait_for(job, lambda: "]\n" in printed_by(job), "the window")
        self.assertEqual(printed_by(job), "+I[2025-05-06T08:00:01, 1]\n")


if __name__ == "__main__":
    unittest.main()
