"""A script with every kind of state that SQL has, input for it that grows in steps, and the rows of a run that nothing disturbs.

The state under tests/compat was made of this text and these rows: add queries if you like, but change none.
"""

import json

import written_rows
from harness import WeirTest

STEPS = 6  # of the input; the last one ends with a row that closes all windows
ROWS_A_STEP = 25

TABLES = """
CREATE TABLE events (kind STRING, id INT, k INT, v INT, w INT, s STRING, price DECIMAL(8, 2), ts TIMESTAMP(3), pt AS PROCTIME(),
  WATERMARK FOR ts AS ts - INTERVAL '3' SECOND)
WITH ('connector' = 'filesystem', 'path' = '{folder}/in/events', 'format' = 'json'{follow});
CREATE TABLE c (id INT PRIMARY KEY NOT ENFORCED, k INT, v INT)
WITH ('connector' = 'filesystem', 'path' = '{folder}/in/c', 'format' = 'debezium-json'{follow});
CREATE TABLE names (k INT, name STRING) WITH ('connector' = 'filesystem', 'path' = '{folder}/in/names', 'format' = 'json');
CREATE VIEW a AS SELECT * FROM events WHERE kind = 'a';
CREATE VIEW b AS SELECT id, k, w, ts FROM events WHERE kind = 'b';
CREATE VIEW versions AS SELECT k, w, ts FROM (SELECT *, ROW_NUMBER() OVER (PARTITION BY k ORDER BY ts DESC) AS n FROM b) WHERE n = 1;
"""
FOLLOW = ", 'source.monitor-interval' = '50 ms'"
SINK = "'connector' = 'filesystem', 'path' = '{folder}/{out}/{name}', 'format' = 'debezium-json', 'auto-compaction' = 'true'"

BOUNDS = "window_start, window_end"
TUMBLE_A = "TABLE(TUMBLE(TABLE a, DESCRIPTOR(ts), INTERVAL '20' SECOND))"
TUMBLE_B = TUMBLE_A.replace("TABLE a", "TABLE b")
SESSIONS = "TABLE(SESSION(TABLE a PARTITION BY k, DESCRIPTOR(ts), INTERVAL '6' SECOND))"


def ranked(columns, table, window, condition):
    return f"SELECT {columns} FROM (SELECT *, ROW_NUMBER() OVER ({window}) AS n FROM {table}) WHERE {condition}"


QUERIES = {
    "cells": "SELECT k, COUNT(*) AS n, SUM(price) AS total, AVG(v) AS mean, MIN(ts) AS earliest, MAX(s) AS text FROM a GROUP BY k",
    "bags": "SELECT k, COUNT(DISTINCT v) AS n, COUNT(DISTINCT s) FILTER (WHERE v > 4) AS m, LISTAGG(s) AS texts FROM a GROUP BY k",
    "of_changes": "SELECT k, SUM(v) AS total, MAX(v) AS most, COUNT(DISTINCT v) AS n FROM c GROUP BY k",
    "of_groups": "SELECT n, COUNT(*) AS texts FROM (SELECT s, COUNT(*) AS n FROM a GROUP BY s) GROUP BY n",
    "distinct_rows": "SELECT DISTINCT k, s FROM a",
    "sets": "SELECT k, s, SUM(v) AS total FROM a GROUP BY ROLLUP (k, s)",
    "remembered": "SELECT id, v + CAST(RAND() AS INT) AS v FROM c",
    "tumbling": f"SELECT k, window_end, SUM(v) AS total, COUNT(DISTINCT s) AS n FROM {TUMBLE_A} GROUP BY k, {BOUNDS}",
    "hopping": "SELECT k, window_end, SUM(v) AS total, MAX(v) AS most "
    f"FROM TABLE(HOP(TABLE a, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '40' SECOND)) GROUP BY k, {BOUNDS}",
    "cumulating": "SELECT k, window_end, COUNT(*) AS n "
    f"FROM TABLE(CUMULATE(TABLE a, DESCRIPTOR(ts), INTERVAL '10' SECOND, INTERVAL '40' SECOND)) GROUP BY k, {BOUNDS}",
    "sessions": f"SELECT k, {BOUNDS}, SUM(v) AS total, COUNT(DISTINCT s) AS n FROM {SESSIONS} GROUP BY k, {BOUNDS}",
    "session_rows": f"SELECT id, {BOUNDS} FROM {SESSIONS}",
    "inner_join": "SELECT a.id, a.s, b.w FROM a JOIN b ON a.v = b.w AND a.k = b.k",
    "full_join": "SELECT a.id, b.id AS other FROM a FULL JOIN b ON a.id = 2 * b.id",
    "changing_join": "SELECT c.id, c.v, b.id AS other FROM c LEFT JOIN b ON c.v = b.w AND c.k = b.k",
    "semi_join": "SELECT id FROM a WHERE id IN (SELECT v * 9 FROM c)",
    "anti_join": "SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM c WHERE c.v = a.v)",
    "interval_join": "SELECT a.id, b.id AS other FROM a FULL JOIN b "
    "ON a.k = b.k AND b.ts BETWEEN a.ts - INTERVAL '4' SECOND AND a.ts + INTERVAL '2' SECOND",
    "window_join": f"SELECT l.id, r.id AS other FROM (SELECT * FROM {TUMBLE_A}) l LEFT JOIN (SELECT * FROM {TUMBLE_B}) r "
    "ON l.v = r.w AND l.window_start = r.window_start AND l.window_end = r.window_end",
    "temporal_join": "SELECT a.id, r.w FROM a LEFT JOIN versions FOR SYSTEM_TIME AS OF a.ts AS r ON a.k = r.k",
    "lookup_join": "SELECT a.id, n.name FROM a LEFT JOIN names FOR SYSTEM_TIME AS OF a.pt AS n ON a.k = n.k",
    "intersection": "SELECT k, v FROM a INTERSECT SELECT k, w FROM b",
    "difference": "SELECT k, v FROM a EXCEPT ALL SELECT k, v FROM c",
    "best": ranked("k, id", "a", "PARTITION BY k ORDER BY price DESC", "n = 1"),
    "top": ranked("k, id, s, n", "a", "PARTITION BY k ORDER BY v DESC, id", "n <= 3"),
    "top_of_changes": ranked("k, id, v", "c", "PARTITION BY k ORDER BY v, id", "n <= 2"),
    "window_top": ranked("id, window_end, n", TUMBLE_A, f"PARTITION BY {BOUNDS} ORDER BY price", "n <= 2"),
    "first_to_come": ranked("s, id", "a", "PARTITION BY s ORDER BY pt", "n = 1"),
    "earliest": ranked("k, v, id", "a", "PARTITION BY k, v ORDER BY ts", "n = 1"),
    "latest": ranked("s, id", "a", "PARTITION BY s ORDER BY ts DESC", "n = 1"),
    "limited": "SELECT id, price FROM a ORDER BY price LIMIT 5",
    "in_time": "SELECT id, ts FROM a ORDER BY ts",
    "running": "SELECT id, SUM(v) OVER w AS total, COUNT(DISTINCT s) OVER w AS n, LAG(v) OVER w AS earlier FROM a "
    "WINDOW w AS (PARTITION BY k ORDER BY ts)",
    "last_rows": "SELECT id, MAX(v) OVER (PARTITION BY k ORDER BY ts ROWS 3 PRECEDING) AS most FROM a",
    "last_seconds": "SELECT id, SUM(v) OVER (PARTITION BY k ORDER BY ts RANGE INTERVAL '30' SECOND PRECEDING) AS total FROM a",
    "sorted_over": "SELECT id, SUM(v) OVER (PARTITION BY k ORDER BY id) AS total FROM c",
    "matches": "SELECT * FROM a MATCH_RECOGNIZE (PARTITION BY k ORDER BY ts MEASURES x.id AS since, z.id AS till, SUM(y.v) AS total "
    "AFTER MATCH SKIP TO NEXT ROW PATTERN (x y+ z) WITHIN INTERVAL '1' MINUTE DEFINE y AS y.v > 2, z AS z.v <= 2)",
}
FORGETTING = {
    "forgetting_groups": "SELECT s, SUM(v) AS total FROM a GROUP BY s",
    "forgetting_join": "SELECT a.id, b.w FROM a JOIN b ON a.id = b.id",
    "forgetting_top": ranked("s, id", "a", "PARTITION BY s ORDER BY price", "n <= 2"),
}


def script_text(folder, out="out", follow=FOLLOW, queries=None):
    def statements(queries):
        return "".join(
            f"CREATE TABLE {name} WITH ({SINK.format(folder=folder, out=out, name=name)}) AS {query};\n" for name, query in queries.items()
        )

    tables = TABLES.format(folder=folder, follow=follow)
    if queries is not None:
        return tables + statements(queries)
    kept = "CREATE MATERIALIZED VIEW kept AS SELECT k, MIN(w) AS least FROM b GROUP BY k;\n"
    return tables + statements(QUERIES) + kept + "SET 'table.exec.state.ttl' = '36500 d';\n" + statements(FORGETTING)


def time_text(second):
    return f"2025-05-06 08:{second // 60:02}:{second % 60:02}"


def row_of_c(number):
    """The row that the change of this number writes; every fifth one deletes."""
    return None if number < 0 or number % 5 == 4 else {"id": number % 17, "k": number * number % 4, "v": number * 7 % 13}


def rows_of_step(step):
    """By table. Times differ and are a little out of order, but no row is late."""
    numbers = range(step * ROWS_A_STEP, (step + 1) * ROWS_A_STEP)
    a = [
        {"id": i, "k": i * i % 7, "v": i * i * i % 11, "s": f"text {i * 5 % 9}", "price": i * 37 % 211 / 4, "ts": time_text(i ^ 1)}
        for i in numbers
    ]
    b = [{"id": i, "k": i % 5, "w": i * 3 % 11, "ts": time_text(i ^ 1)} for i in numbers]
    changes = [(row_of_c(i - 17), row_of_c(i)) for i in numbers]
    c = [{"before": old, "after": new, "op": "u" if old and new else "d" if old else "c"} for old, new in changes if old or new]
    events = [{"kind": kind, **row} for pair in zip(a, b, strict=True) for kind, row in zip("ab", pair, strict=True)]
    closing = [{"kind": "end", "ts": time_text(3000)}] if step == STEPS - 1 else []
    return {"events": events + closing, "c": c}


def add_input(folder, step):
    tables = rows_of_step(step) | ({"names": [{"k": k, "name": f"name {k}"} for k in range(3)]} if step == 0 else {})
    for name, rows in tables.items():
        (folder / "in" / name).mkdir(parents=True, exist_ok=True)
        with (folder / "in" / name / "rows.json").open("a") as file:
            file.write("".join(json.dumps(row) + "\n" for row in rows))


class EveryStateTest(WeirTest):
    def undisturbed_rows(self, queries=None):
        whole = self.folder / "undisturbed"
        for step in range(STEPS):
            add_input(whole, step)
        self.weir("sql", "--parallelism", "1", stdin=script_text(whole, follow="", queries=queries))
        rows = written_rows.rows_in(whole / "out")
        self.assertEqual({heading.split()[0] for heading, _ in +rows}, set(queries or QUERIES | FORGETTING))
        return +rows

    def written(self, out="out"):
        return written_rows.rows_in(self.folder / out)

    def has_read(self, step):
        """Whether a checkpoint covers this step of the events."""
        last = (step + 1) * ROWS_A_STEP - 1
        return any(f'"id":{last},' in row for _, row in self.written("out/lookup_join"))

    def wait_for_rows(self, wanted, got):
        try:
            self.wait_until(lambda: not written_rows.difference(wanted, got()), "the rows")
        except AssertionError as error:
            self.fail(f"{written_rows.difference(wanted, got(), most=20)}\n{error}")
