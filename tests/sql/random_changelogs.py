"""Random changelogs, and the comparison of queries over them with SQLite on the final tables."""

import json
import sqlite3
from collections import Counter

import written_rows
from harness import WEIR, WeirTest
from run import Run

COLUMNS = "id INT, k INT, x INT, y INT, d DOUBLE, s VARCHAR(40)"


class ChangelogTest(WeirTest):
    def setUp(self):
        super().setUp()
        self.reference = sqlite3.connect(":memory:")
        self.addCleanup(self.reference.close)
        self.tables = ""

    def random_row(self, key):
        x = self.chance.randint(-500, 500)
        row = {"k": self.chance.randint(0, 1), "x": x, "y": x + self.chance.randint(-1, 6), "d": x / 4, "s": f"a long prefix {x}"}
        return {"id": key} | {name: None if self.chance.random() < 0.03 else value for name, value in row.items()}

    def add_table(self, name, events, form="debezium-json"):
        (self.folder / name).write_text("".join(json.dumps(event) + "\n" for event in events))
        self.tables += (
            f"CREATE TABLE {name} ({COLUMNS}) WITH ('connector' = 'filesystem', 'path' = '{self.folder / name}', 'format' = '{form}');\n"
        )

    def add_random_table(self, name, changes):
        """A few rows change all the time. Without changes, the table is append-only."""
        rows = {key: self.random_row(key) for key in range(400)}
        events = [{"op": "c", "after": row} for row in rows.values()]
        for _ in range(changes):
            key = self.chance.randrange(self.chance.choice([3, 400]))
            before = rows.pop(key, None)
            if not before or key < 3 or self.chance.random() < 0.9:
                rows[key] = self.random_row(key) | ({"k": before["k"]} if before and self.chance.random() < 0.8 else {})
            events.append({"op": "d" if key not in rows else "u" if before else "c", "before": before, "after": rows.get(key)})
        self.add_table(name, *((events,) if changes else (rows.values(), "json")))
        self.reference.execute(f"CREATE TABLE {name} ({COLUMNS})")
        self.reference.executemany(f"INSERT INTO {name} VALUES (:id, :k, :x, :y, :d, :s)", rows.values())

    def check(self, queries, prelude="", results=None, rate=1500):
        """Returns the plan."""
        text, wanted = prelude + self.tables, Counter()
        for number, query in enumerate(queries):
            text += (
                f"CREATE TABLE q{number} (x BIGINT, y BIGINT) WITH ('connector' = 'filesystem', 'path' = '${{OUT}}/q{number}', "
                f"'format' = 'debezium-json');\nINSERT INTO q{number} {query};\n"
            )
            rows = (results or {}).get(query) or self.reference.execute(query)
            wanted.update((f"q{number} (debezium-json)", f'{{"x":{x},"y":{y}}}'.replace("None", "null")) for x, y in rows)
        (self.folder / "updating.sql").write_text(text)
        modes = {
            "straight": lambda run: run.weir(WEIR, 4),
            "unspilled": lambda run: run.weir(WEIR, 1, "--state", "disk", "--state-scratch", "scratch"),
            "spilled": lambda run: run.in_mode(WEIR, "disk", 0),
            "killed": lambda run: run.killed_at_length(WEIR, self.chance, rate, (0.4, 0.8)),
        }
        for mode, start in modes.items():
            if mode == "spilled" and rate > 1500:  # room for a few rows is too little for a large table
                continue
            run = Run(self.folder / "updating.sql", self.folder / mode)
            status, said = start(run)
            self.assertEqual(status, 0, said)
            self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), (mode, queries))
        return self.weir("sql", "--explain", stdin=text.replace("${OUT}", "out"))
