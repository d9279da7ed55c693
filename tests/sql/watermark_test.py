"""Watermarks of input that does not end, which a case cannot show."""

import re
import unittest

from harness import WeirTest, printed_by

YEAR_2099 = 4_070_908_800_000


def windows_of(job):
    """The count of each window so far, by the window's first millisecond."""
    return {int(first): int(count) for first, count in re.findall(r"\+I\[(\d+), (\d+)\]\n", printed_by(job))}


class WatermarkTest(WeirTest):
    def count(self, path, *words, options="", more=""):
        """Starts a job that counts the rows of a monitored path in windows of ten seconds."""
        script = f"""
            CREATE TABLE t (ms BIGINT, ts AS TO_TIMESTAMP_LTZ(ms, 3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = '{path}', 'format' = 'csv', 'source.monitor-interval' = '50 ms' {options});
            CREATE TABLE counts (a BIGINT, b BIGINT) WITH ('connector' = 'print');
            CREATE TABLE totals (a BIGINT) WITH ('connector' = 'print');
            EXECUTE STATEMENT SET BEGIN {more}
            INSERT INTO counts SELECT MIN(ms) / 10000 * 10000, COUNT(*) FROM t GROUP BY TUMBLE(ts, INTERVAL '10' SECOND); END;"""
        return self.start("sql", "--quiet", *words, "-e", script)

    def append(self, name, times):
        with (self.folder / name).open("a") as file:
            file.write("".join(f"{ms}\n" for ms in times))

    def stop(self, job):
        job.terminate()
        job.wait()

    def test_files_that_arrive_in_order_lose_no_row_at_any_parallelism(self):
        (self.folder / "in").mkdir()
        job = self.count("in", "--parallelism", "4")
        for number in range(40):
            self.append("in/.new", range(number * 10_000, (number + 1) * 10_000, 1000))
            (self.folder / "in/.new").rename(self.folder / f"in/{number:02}.csv")
            if number % 4 == 3:
                self.wait_for(job, lambda last=number - 1: last * 10_000 in windows_of(job), "the window of the last file but one")
        self.assertEqual(windows_of(job), {number * 10_000: 10 for number in range(39)})

    def test_a_pause_in_a_file_does_not_change_which_rows_are_late(self):
        self.append("at-once.csv", [9900, 10_050, 9500, 30_000])
        job = self.count("at-once.csv")
        self.wait_for(job, lambda: len(windows_of(job)) == 2, "the windows")
        self.append("paused.csv", [9900, 10_050])
        paused = self.count("paused.csv")
        self.wait_for(paused, lambda: windows_of(paused), "the first window")
        self.append("paused.csv", [9500, 30_000])
        self.wait_for(paused, lambda: len(windows_of(paused)) == 2, "the second window")
        self.assertEqual([windows_of(job), windows_of(paused)], 2 * [{0: 1, 10_000: 1}])

    def test_rows_of_one_time_do_not_make_each_other_late(self):
        self.append("t.csv", [9999, 9999, 9999, 10_000])
        job = self.count("t.csv")
        self.wait_for(job, lambda: windows_of(job), "the window")
        self.assertEqual(windows_of(job), {0: 3})

    def test_a_timestamp_far_in_the_future_is_named_and_the_watermark_can_be_reset(self):
        self.append("t.csv", [1000, YEAR_2099])
        state = ("--parallelism", "1", "--state-dir", "state", "--resume")
        total = "INSERT INTO totals SELECT COUNT(*) FROM t;"
        job = self.count("t.csv", *state, more=total)
        self.wait_for(job, lambda: "--drop-state 't/watermark'" in printed_by(job), "the warning")
        self.assertRegex(
            printed_by(job), f"the watermark is far in the future, at 2098-12-31T.*It was moved by 2099-.*t.csv.*ms = {YEAR_2099}"
        )
        self.stop(job)
        self.append("t.csv", [21_000, 22_000, 31_000])
        job = self.count("t.csv", *state, "--drop-state", "t/watermark", more=total)
        self.wait_for(job, lambda: windows_of(job) and "[5]" in printed_by(job), "the window, and the total of both runs")
        self.assertEqual(windows_of(job), {20_000: 2})

    def test_a_timestamp_beyond_the_bound_does_not_move_the_watermark(self):
        self.append("t.csv", [YEAR_2099, 1000, YEAR_2099, 2000, 11_000])
        job = self.count("t.csv", options=", 'scan.watermark.max-future' = '1 h'")
        self.wait_for(job, lambda: windows_of(job), "the window")
        self.assertEqual(windows_of(job), {0: 2})
        self.assertIn("further in the future than 'scan.watermark.max-future' allows. The first is 2099-", printed_by(job))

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
