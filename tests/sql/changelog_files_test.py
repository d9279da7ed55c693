#!/usr/bin/env python3
"""A changelog that is spread over several files, and whose metadata therefore differs between a row and its retraction."""

import json
import unittest

from harness import WeirTest

FILES, CHANGES_PER_FILE, KEYS = 12, 300, 40


class ChangelogFiles(WeirTest):
    def setUp(self):
        super().setUp()
        self.rows = {}  # the current rows by their id
        (self.folder / "changes").mkdir()
        for number in range(FILES):
            self.write_file(number)

    def write_file(self, number):
        name, lines = f"part-{number}.json", []
        for step in range(CHANGES_PER_FILE):
            key = self.chance.randrange(KEYS)
            before, _ = self.rows.pop(key, (None, None))
            after = {"id": key, "v": number * CHANGES_PER_FILE + step} if not before or self.chance.random() < 0.8 else None
            lines.append(json.dumps({"op": "c" if not before else "u" if after else "d", "before": before, "after": after}))
            if after:
                self.rows[key] = after, name
        (self.folder / "changes" / name).write_text("\n".join(lines) + "\n")

    @staticmethod
    def table(key="PRIMARY KEY NOT ENFORCED", options=""):
        return f"""CREATE TABLE t (id INT {key}, v INT, name STRING METADATA FROM 'file.name')
                   WITH ('connector' = 'filesystem', 'path' = 'changes', 'format' = 'debezium-json' {options});"""

    def final_rows(self, table, query, parallelism):
        script = f"""{table} CREATE TABLE result_rows WITH ('connector' = 'print', 'changes' = 'final') AS {query};"""
        printed = self.weir("sql", "--quiet", "--parallelism", str(parallelism), "-e", script)
        return sorted(line.partition("+I")[2] for line in printed.splitlines())

    def test_upserts_are_applied_in_the_order_of_the_files(self):
        expected = sorted(f"[{row['id']}, {row['v']}]" for row, _ in self.rows.values())
        table = "SET 'table.exec.source.cdc-events-duplicate' = 'true';" + self.table()
        for parallelism in (1, 3):
            self.assertEqual(self.final_rows(table, "SELECT id, v FROM t", parallelism), expected)

    def test_retractions_remove_rows_that_have_other_metadata(self):
        expected = sorted(f"[{row['v'] % 2}, {name}]" for row, name in self.rows.values())
        for table in (self.table(), self.table(key=""), "SET 'execution.runtime-mode' = 'batch';" + self.table()):
            self.assertEqual(self.final_rows(table, "SELECT v % 2 AS parity, name FROM t", 3), expected, table)

    def test_a_plain_copy_keeps_no_state(self):
        self.assertNotIn("metadata of all", self.weir("sql", "-e", self.table() + "EXPLAIN SELECT * FROM t WHERE v > 0"))
        self.assertIn("metadata of all", self.weir("sql", "-e", self.table() + "EXPLAIN SELECT * FROM t WHERE name > 'part-3'"))

    def test_explain_says_that_parallel_reading_is_not_deterministic(self):
        plan = self.weir("sql", "-e", self.table(options=", 'scan.parallelism' = '2'") + "EXPLAIN SELECT id, v FROM t")
        self.assertIn("depends on arrival order (changes of one row in several files of t)", plan)


if __name__ == "__main__":
    unittest.main()
