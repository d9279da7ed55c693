"""Watermarks of input that does not end, which a case cannot show."""

import os
import subprocess
import tempfile
import threading
import unittest
from pathlib import Path

PATIENCE_S = 120


class WatermarkTest(unittest.TestCase):
    def test_a_silent_file_gets_the_watermark_that_is_less_than_a_step_ahead(self):
        with tempfile.TemporaryDirectory() as folder:
            Path(folder, "a.csv").write_text("2025-05-06 08:00:00.900\n2025-05-06 08:00:01.050\n")
            script = f"""
                CREATE TABLE t (ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
                WITH ('connector' = 'filesystem', 'path' = '{folder}', 'format' = 'csv', 'source.monitor-interval' = '1 s');
                SET 'parallelism.default' = '1';
                SELECT window_end, COUNT(*) FROM TUMBLE(TABLE t, DESCRIPTOR(ts), INTERVAL '1' SECOND) GROUP BY window_start, window_end;"""
            with subprocess.Popen([os.environ["WEIR"], "sql", "-e", script], stdout=subprocess.PIPE, text=True) as weir:
                watchdog = threading.Timer(PATIENCE_S, weir.kill)
                watchdog.start()
                first = weir.stdout.readline()
                watchdog.cancel()
                weir.kill()
        self.assertEqual(first, "+I[2025-05-06T08:00:01, 1]\n")


if __name__ == "__main__":
    unittest.main()
