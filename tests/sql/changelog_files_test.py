#!/usr/bin/env python3
"""A changelog that is spread over several files, and whose metadata therefore differs between a row and its retraction."""

import json
import unittest
from collections import Counter

from harness import WeirTest
from written_rows import rows_in, text_of

FILES, CHANGES_PER_FILE, KEYS = 12, 300, 40


def changelog_files(chance):
    """Returns the text of each file by its name, and the last row of each remaining id with the name of its file."""
    files, rows = {}, {}
    for number in range(FILES):
        name, lines = f"part-{number}.json", []
        for step in range(CHANGES_PER_FILE):
            key = chance.randrange(KEYS)
            before, _ = rows.pop(key, (None, None))
            after = {"id": key, "v": number * CHANGES_PER_FILE + step} if not before or chance.random() < 0.8 else None
            lines.append(json.dumps({"op": "c" if not before else "u" if after else "d", "before": before, "after": after}))
            if after:
                rows[key] = after, name
        files[name] = "\n".join(lines) + "\n"
    return files, rows


def check_order_through_kills(test, place, rows):
    """Reads changelog_files() from the options `place`, with two kills and rescales. Each change must be written once, and in order."""
    script = f"""SET 'table.exec.source.cdc-events-duplicate' = 'true';
        CREATE TABLE t (id INT PRIMARY KEY NOT ENFORCED, v INT) WITH ('connector' = 'filesystem', {place}, 'format' = 'debezium-json');
        CREATE TABLE copied (id INT, v INT) WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'debezium-json',
                                                  'auto-compaction' = 'true');
        INSERT INTO copied SELECT id, v FROM t;"""
    options = ["--quiet", "--state-dir=state", "--checkpoint-interval=20ms"]

    def written_by_key():
        """Returns the value of each insertion and update, which is its position in the changelog."""
        changes = [json.loads(line) for file in test.folder.glob("out/part-*") for line in file.read_text().splitlines()]
        new_rows = [change["after"] for change in changes if change["after"]]
        return {key: sorted(row["v"] for row in new_rows if row["id"] == key) for key in range(KEYS)}

    def written():
        return sorted(value for values in written_by_key().values() for value in values)

    for parallelism, files, words in [(3, 1, []), (2, 3, ["--resume"])]:
        paced = "SET 'weir.source.rows-per-second' = '1000';" + script
        job = test.start("sql", "-e", paced, *options, f"--parallelism={parallelism}", *words)
        test.wait_for(job, lambda files=files: max(written(), default=0) > files * CHANGES_PER_FILE, f"{files} files")
        test.kill(job)
    published = written_by_key()  # the kill may fall between the commits of two sink tasks
    test.weir("sql", "-e", script, *options, "--parallelism=4", "--resume")
    test.assertEqual(written(), sorted(set(written())))
    test.assertEqual({key: values[: len(published[key])] for key, values in written_by_key().items()}, published)
    current = Counter({row: count for (_, row), count in rows_in(test.folder / "out").items() if count})
    test.assertEqual(current, Counter(text_of(row) for row, _ in rows.values()))


class ChangelogFiles(WeirTest):
    def setUp(self):
        super().setUp()
        files, self.rows = changelog_files(self.chance)
        (self.folder / "changes").mkdir()
        for name, text in files.items():
            (self.folder / "changes" / name).write_text(text)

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

    def test_the_order_of_the_files_survives_kills(self):
        check_order_through_kills(self, "'path' = 'changes'", self.rows)

    def test_retractions_remove_rows_that_have_other_metadata(self):
        expected = sorted(f"[{row['v'] % 2}, {name}]" for row, name in self.rows.values())
        for table in (self.table(), self.table(key=""), "SET 'execution.runtime-mode' = 'batch';" + self.table()):
            self.assertEqual(self.final_rows(table, "SELECT v % 2 AS parity, name FROM t", 3), expected, table)

    def test_an_invalid_envelope_among_many_lines_is_named(self):
        file = self.folder / "changes/part-3.json"
        lines = file.read_text().splitlines()
        for index in 1, 17, 18, 200:
            file.write_text("\n".join([*lines[:index], json.dumps(json.loads(lines[index]) | {"op": "x"}), *lines[index:]]))
            self.assertIn(f"part-3.json:{index + 1}:1", self.weir("sql", "-e", self.table() + "SELECT COUNT(v) FROM t", status=1))

    def test_a_plain_copy_keeps_no_state(self):
        self.assertNotIn("metadata of all", self.weir("sql", "-e", self.table() + "EXPLAIN SELECT * FROM t WHERE v > 0"))
        self.assertIn("metadata of all", self.weir("sql", "-e", self.table() + "EXPLAIN SELECT * FROM t WHERE name > 'part-3'"))

    def test_explain_says_that_parallel_reading_is_not_deterministic(self):
        plan = self.weir("sql", "-e", self.table(options=", 'scan.parallelism' = '2'") + "EXPLAIN SELECT id, v FROM t")
        self.assertIn("depends on arrival order (changes of one row in several files of t)", plan)


if __name__ == "__main__":
    unittest.main()
