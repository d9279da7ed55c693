"""Every registered SQL function has an entry in the manual, and every entry's example gives the result that it shows."""

import re
import sys
import unittest
from pathlib import Path

sys.path += [str(Path(__file__).resolve().parents[2] / folder) for folder in ("deploy", "tests/sql")]
from harness import WeirTest
from pages import MANUAL

from manual_site import functions

ENTRIES = [entry for section in functions.sections().values() for entry in section]


class Functions(WeirTest):
    def test_every_registered_function_has_one_entry(self):
        names = [entry.name for entry in ENTRIES]
        self.assertLessEqual({"ABS", "IS JSON", "||"}, functions.registered_names())
        self.assertEqual(set(), functions.registered_names() - set(names))
        self.assertEqual(len(set(names)), len(names))

    def test_the_page_shows_every_section(self):
        shown = re.findall(r"<!-- generated: functions (\w+) -->", (MANUAL / "reference/functions.md").read_text(encoding="utf-8"))
        self.assertEqual(list(functions.sections()), shown)

    def test_every_example_calls_its_function(self):
        for entry in ENTRIES:
            if entry.name not in functions.HEADINGS:
                self.assertIn(entry.name, entry.example)

    def test_every_example_gives_its_result(self):
        queries = (re.sub(r"SELECT (.*?)( FROM t)?;$", r"SELECT CAST((\1) AS STRING)\2;", entry.script()) for entry in ENTRIES)
        script = "SET 'table.local-time-zone' = 'UTC';\n" + "\n".join(queries)
        rows = self.weir("sql", "--quiet", "--parallelism", "1", stdin=script).splitlines()
        for entry, row in zip(ENTRIES, rows, strict=True):
            with self.subTest(entry.name):
                self.assertEqual(f"+I[{'null' if entry.result == 'NULL' else entry.result}]", row)


if __name__ == "__main__":
    unittest.main()
