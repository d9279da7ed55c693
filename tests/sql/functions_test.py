"""Functions that fail the job, and those that go by the clock or the watermark: what no recorded rows can hold."""

import unittest
from datetime import UTC, datetime
from pathlib import Path

from harness import WeirTest

INPUTS = Path(__file__).resolve().parent / "cases" / "functions"
TABLES = f"""
CREATE TABLE texts (id INT, s STRING, p STRING, n INT)
WITH ('connector' = 'filesystem', 'path' = '{INPUTS}/texts.jsonl', 'format' = 'json');
CREATE TABLE times (id INT, t AS TO_TIMESTAMP_LTZ(id, 0), WATERMARK FOR t AS t)
WITH ('connector' = 'filesystem', 'path' = '{INPUTS}/times.jsonl', 'format' = 'json');
"""


class FunctionsTest(WeirTest):
    def sql(self, statements):
        return self.completed("sql", "-e", TABLES + statements, "--parallelism", "1")

    def fails(self, expression, *words):
        ran = self.sql(f"SELECT {expression} FROM texts WHERE id = 6")
        self.assertEqual(ran.returncode, 1, ran.stderr)
        for word in words:
            self.assertIn(word, ran.stderr)

    def rows(self, statements):
        ran = self.sql(statements)
        self.assertEqual(ran.returncode, 0, ran.stderr)
        return [line.removeprefix("+I[").removesuffix("]").split(", ") for line in ran.stdout.splitlines()]

    def test_a_small_row_makes_no_text_of_gigabytes(self):
        for expression in ["REPEAT(p, n * 1000000000)", "LPAD(s, n * 1000000000, p)", "REPLACE(REPEAT(s, 9999), 'a', REPEAT(s, 9999))"]:
            with self.subTest(expression):
                self.fails(expression, "longer than 64 MiB")

    def test_a_search_that_would_take_years_fails(self):
        self.fails("REGEXP(REPEAT(p, 40) || '!', '^([bc]+)+$')", "backtracks too much", "^([bc]+)+$")

    def test_a_long_text_has_room_to_backtrack(self):
        self.assertEqual(self.rows("SELECT REGEXP(REPEAT(p, 50000), '^(b|c)*$') FROM texts WHERE id = 6"), [["true"]])

    def test_a_byte_that_is_no_utf8_matches_as_one_character(self):
        (self.folder / "bytes.csv").write_bytes(b"a\xffb \xc3\xa9\xe6\x9d \xed\xa0\x80\x80\n")
        table = "CREATE TABLE bytes (s STRING) WITH ('connector' = 'filesystem', 'path' = 'bytes.csv', 'format' = 'raw');"
        calls = r"REGEXP(s, '^a.b'), REGEXP_COUNT(s, '\S+'), REGEXP_EXTRACT(s, 'b (\p{L})', 1), REGEXP_REPLACE(s, '[^ab ]+', '?')"
        self.assertEqual(self.rows(f"{table} SELECT {calls} FROM bytes"), [["true", "3", "é", "a?b ? ?"]])

    def test_a_cast_beside_an_equality_of_the_same_text_still_fails(self):
        self.fails("s = DATE '2025-03-04', CAST(s AS DATE)", "invalid DATE")

    def test_error_on_error_names_the_text(self):
        self.fails("JSON_VALUE(s, '$.a' ERROR ON ERROR)", "the string is not valid JSON", "'abcabcabc'")

    def test_deep_json_is_no_json(self):
        deep = "(REPEAT('[', {0} + id - 6) || REPEAT(']', {0})) IS JSON"
        self.assertEqual(self.rows(f"SELECT {deep.format(1000)}, {deep.format(1000000)} FROM texts WHERE id = 6"), [["true", "false"]])

    def test_the_watermark_is_behind_its_row(self):
        rows = self.rows("""SET 'weir.source.rows-per-second' = '100';
                            SELECT CURRENT_WATERMARK(t) < t FROM times""")
        self.assertEqual(rows[0], ["null"])
        self.assertIn(["true"], rows)
        self.assertNotIn(["false"], rows)

    def test_all_clocks_agree_and_uuids_differ(self):
        before = int(datetime.now(UTC).timestamp())
        rows = self.rows("""SET 'table.local-time-zone' = 'Asia/Tokyo';
                            SELECT UNIX_TIMESTAMP(), EXTRACT(EPOCH FROM LOCALTIMESTAMP), UUID() FROM texts""")
        for seconds, local_seconds, uuid in rows:
            self.assertGreaterEqual(int(seconds), before)
            self.assertEqual(round((int(local_seconds) - int(seconds)) / 3600), 9)
            self.assertRegex(uuid, r"^[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$")
        self.assertEqual(len({row[2] for row in rows}), 12)


if __name__ == "__main__":
    unittest.main()
