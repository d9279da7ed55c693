#!/usr/bin/env python3
"""Keys with many rows under --state disk give the rows that they give in memory, at a cost per row that does not grow with the key."""

import contextlib
import json
import math
import unittest
from datetime import datetime, timedelta
from pathlib import Path

import every_state
import written_rows
from effort import effort
from every_state import ranked
from harness import WeirTest, printed_by

NEAR = "a.k = b.k AND b.ts BETWEEN a.ts - INTERVAL '40' SECOND AND a.ts - INTERVAL '35' SECOND"
MINUTES_A = every_state.TUMBLE_A.replace("'20'", "'60'")
MINUTES_B = every_state.TUMBLE_B.replace("'20'", "'60'")
LONG_C = "(SELECT id, k, v, REPEAT('x', 200) || CAST(v AS STRING) AS s FROM c)"
QUERIES = {
    "inner_join": "SELECT a.id, a.s, b.id AS other FROM a JOIN b ON a.k = b.k AND MOD(a.id, 97) = MOD(b.id, 89)",
    "full_join": "SELECT a.id, b.id AS other FROM a FULL JOIN b ON a.k = b.k AND a.id BETWEEN 2 * b.id AND 2 * b.id",
    "changing_join": "SELECT c.id, c.v, b.id AS other FROM c FULL JOIN b ON c.k = b.k AND c.v BETWEEN 7 * b.id AND 7 * b.id + 1",
    "long_rows": f"SELECT c.id, c.s, b.id AS other FROM {LONG_C} c JOIN b ON c.k = b.k AND c.id BETWEEN b.id AND b.id",
    "semi_join": "SELECT id FROM a WHERE EXISTS (SELECT 1 FROM c WHERE c.k = a.k AND c.v BETWEEN a.id AND a.id + 1)",
    "anti_join": "SELECT id FROM a WHERE NOT EXISTS (SELECT 1 FROM b WHERE b.k = a.k AND b.id BETWEEN 2 * a.id AND 2 * a.id + 1)",
    "interval_join": f"SELECT a.id, b.id AS other FROM a JOIN b ON {NEAR} AND a.v > b.w + 4",
    "outer_interval_join": f"SELECT a.id, b.id AS other FROM a FULL JOIN b ON {NEAR} AND a.v > b.w + 5",
    "window_join": f"SELECT l.id, r.id AS other FROM (SELECT * FROM {MINUTES_A}) l LEFT JOIN (SELECT * FROM {MINUTES_B}) r "
    "ON l.k = r.k AND l.id BETWEEN r.id + 20 AND r.id + 21 AND l.window_start = r.window_start AND l.window_end = r.window_end",
    "temporal_join": every_state.QUERIES["temporal_join"],
    "distinct_values": "SELECT k, COUNT(DISTINCT s) AS n, COUNT(DISTINCT s) FILTER (WHERE v > 4) AS m, SUM(DISTINCT id / 3) AS total, "
    "MAX(s) AS text FROM a GROUP BY k",
    "distinct_changes": f"SELECT k, COUNT(DISTINCT s) AS n, SUM(DISTINCT v) AS total, MIN(v) AS least FROM {LONG_C} GROUP BY k",
    "top": ranked("k, id, v, n", "c", "PARTITION BY k ORDER BY v, id", "n <= 3"),
    "top_of_ties": ranked("k, w", "(SELECT k, v / 100 AS w FROM c)", "PARTITION BY k ORDER BY w DESC", "n BETWEEN 2 AND 5"),
    "top_of_long_keys": ranked("k, id", LONG_C, "PARTITION BY k ORDER BY s, id", "n <= 2"),
}
FORGETTING = ["inner_join", "changing_join", "distinct_values", "top"]
STEPS = effort(5, 12)
ROWS_A_STEP = 200


def on_disk(memory):
    return ["--state", "disk", "--state-memory", memory]


def bytes_read():
    """By this process and the children that it has waited for."""
    return int(Path("/proc/self/io").read_text().split()[1])


class LargeKeysTest(WeirTest):
    def setUp(self):
        super().setUp()
        self.current = {}  # the rows of c, by id

    def key(self):
        return self.chance.choice([0, 0, 0, 1, 1, 2, self.chance.randrange(3, 30)])

    def change(self):
        """Rows with the least values change most often, so that a top-n needs the rows behind them."""
        first = min(self.current.values(), key=lambda row: row["v"], default={"id": 0})
        number = self.chance.choice([first["id"], *self.chance.sample(range(600), 4)])
        before = self.current.pop(number, None)
        if before is None or self.chance.random() < 0.6:
            self.current[number] = {"id": number, "k": self.key(), "v": self.chance.randrange(1000)}
        after = self.current.get(number)
        return {"before": before, "after": after, "op": "u" if before and after else "d" if before else "c"}

    def add_input(self, step):
        def event(kind, number):
            time = datetime(2025, 5, 6) + timedelta(milliseconds=250 * (number ^ 5))
            values = {"v": self.chance.randrange(8), "w": self.chance.randrange(8), "s": f"text {self.chance.randrange(400)}"}
            return {"kind": kind, "id": number, "k": self.key(), **values, "ts": str(time)}

        numbers = range(step * ROWS_A_STEP, (step + 1) * ROWS_A_STEP)
        closing = [{"kind": "end", "ts": "2025-05-07 00:00:00"}] if step == STEPS - 1 else []
        events = [event(kind, number) for number in numbers for kind in "ab"] + closing
        for name, rows in {"events": events, "c": [self.change() for _ in range(2 * ROWS_A_STEP)], "names": []}.items():
            (self.folder / "in" / name).mkdir(parents=True, exist_ok=True)
            with (self.folder / "in" / name / "rows.json").open("a") as file:
                file.write("".join(json.dumps(row) + "\n" for row in rows))

    def rows_of_whole_input(self, queries, out, *options):
        self.weir("sql", "--parallelism", "1", *options, stdin=every_state.script_text(self.folder, out, follow="", queries=queries))
        return +written_rows.rows_in(self.folder / out)

    def start_following(self, queries, prelude, *options):
        seen = {"seen": "SELECT MAX(id) AS last_id FROM a"}
        (self.folder / "job.sql").write_text(prelude + every_state.script_text(self.folder, queries=queries | seen))
        return self.start("sql", "job.sql", "--state-dir", "state", "--checkpoint-interval", "100ms", "--resume", *options)

    def wait_for_step(self, job, step):
        last = f'{{"last_id":{(step + 1) * ROWS_A_STEP - 1}}}'
        self.wait_for(job, lambda: any(row == last for _, row in +written_rows.rows_in(self.folder / "out/seen")), "a checkpoint")

    def written(self):
        rows = written_rows.rows_in(self.folder / "out")
        return type(rows)({row: count for row, count in rows.items() if count != 0 and not row[0].startswith("seen")})

    def run_in_steps(self, queries, runs):
        """Each step of the input gets a new process, with the next of `runs`: a prelude and options. The one before it is killed."""
        for step in range(STEPS):
            self.add_input(step)
            prelude, *options = runs[step % len(runs)]
            job = self.start_following(queries, prelude, *options)
            self.wait_for_step(job, step)
            self.assertNotIn("state '", printed_by(job).replace("has a key with", ""))
            if step < STEPS - 1:
                self.kill(job)
        wanted = self.rows_of_whole_input(queries, "undisturbed")
        try:
            self.wait_for(job, lambda: not written_rows.difference(wanted, self.written()), "the rows")
        except AssertionError as error:
            self.fail(f"{written_rows.difference(wanted, self.written(), most=20)}\n{error}")


class Results(LargeKeysTest):
    def test_rows_are_those_of_a_run_in_memory(self):
        for step in range(STEPS):
            self.add_input(step)
        wanted = self.rows_of_whole_input(QUERIES, "memory")
        self.assertEqual({heading.split()[0] for heading, _ in wanted}, set(QUERIES))
        for memory in effort(["640"], ["640", "256KiB", "1GiB"]):
            got = self.rows_of_whole_input(QUERIES, memory, *on_disk(memory), "--state-scratch", "scratch")
            self.assertFalse(written_rows.difference(wanted, got, most=20), memory)

    def test_rows_survive_kills_rescaling_and_changes_of_the_backend(self):
        small, large = on_disk("16KiB"), on_disk("1GiB")
        runs = [(1, small), (1, small), (2, large), (1, []), (2, small), (3, small), (3, small), (2, [])]
        self.run_in_steps(QUERIES, [("", "--parallelism", str(tasks), *backend) for tasks, backend in runs])

    def test_rows_survive_changes_of_the_time_to_live(self):
        runs = [("1 d", on_disk("640")), ("2 d", on_disk("640")), ("0", on_disk("640")), ("3 d", [])]
        queries = {name: QUERIES[name] for name in FORGETTING}
        self.run_in_steps(queries, [(f"SET 'table.exec.state.ttl' = '{life}';", "--parallelism", "1", *backend) for life, backend in runs])

    def test_expired_rows_leave_the_disk(self):
        def disk_bytes():
            with contextlib.suppress(FileNotFoundError):
                return sum(file.stat().st_size for file in (self.folder / "state/scratch").glob("*/*.rows"))
            return math.inf

        queries = {name: QUERIES[name] for name in FORGETTING}
        self.add_input(0)
        job = self.start_following(queries, "SET 'table.exec.state.ttl' = '1 d';", "--parallelism", "1", *on_disk("640"))
        self.wait_for_step(job, 0)
        self.add_input(1)
        self.wait_for_step(job, 1)
        self.kill(job)
        self.assertGreater(disk_bytes(), 50_000)
        job = self.start_following(queries, "SET 'table.exec.state.ttl' = '1 s';", "--parallelism", "1", *on_disk("640"))
        self.wait_for(job, lambda: disk_bytes() == 0, "the end of their lives")

    def test_min_and_max_follow_retractions_of_strings_with_long_common_prefixes(self):
        script = """
            CREATE TABLE t (k INT, s STRING) WITH ('connector' = 'filesystem', 'path' = 't', 'format' = 'debezium-json');
            CREATE TABLE o WITH ('connector' = 'filesystem', 'path' = 'out', 'format' = 'debezium-json')
            AS SELECT k, MIN(s) AS low, MAX(s) AS high, COUNT(DISTINCT s) AS n FROM t GROUP BY k"""
        # The key is the length of the prefix. The store cuts its own keys at 160 bytes, and DISTINCT makes each group a large key.
        texts = {k: [] for k in (8, 140, 400)}
        small = on_disk("640")
        (self.folder / "t").mkdir()
        for step, (tasks, backend) in enumerate([(1, small), (1, small), (3, small), (2, []), (1, small)]):
            changes = []
            for k, group in texts.items():
                added = ["x" * k + "".join(self.chance.choices("\0ab\u00e4", k=self.chance.randrange(6))) for _ in range(150)]
                ordered = sorted(group + added)
                group[:] = ordered[35:-35]
                changes += [{"op": "c", "after": {"k": k, "s": s}} for s in added]
                changes += [{"op": "d", "before": {"k": k, "s": s}} for s in ordered[:35] + ordered[-35:]]
            (self.folder / f"t/{step}.json").write_text("".join(json.dumps(change) + "\n" for change in changes))
            state = [f"--state-dir=state{step}", f"--savepoint=saved{step}", *([f"--from-savepoint=saved{step - 1}"] if step else [])]
            self.weir("sql", f"--parallelism={tasks}", *state, *backend, stdin=script)
            wanted = [({"k": k, "low": min(group), "high": max(group), "n": len(set(group))}, 1) for k, group in texts.items()]
            self.assertCountEqual([(json.loads(row), count) for (_, row), count in self.written().items()], wanted, step)

    def test_a_probe_with_more_matches_than_one_piece_gets_each_once(self):
        rows = [f"0,{number},{number:0300}\n" for number in range(12_000)]
        (self.folder / "t.csv").write_text("".join([*rows, "1,12000,\n", "1,12001,\n"]))
        script = """
            CREATE TABLE t (side INT, id BIGINT, s STRING, ts AS TO_TIMESTAMP_LTZ(id, 3), WATERMARK FOR ts AS ts)
            WITH ('connector' = 'filesystem', 'path' = 't.csv', 'format' = 'csv');
            CREATE VIEW l AS SELECT id, s, ts, id / 100000 AS k FROM t WHERE side = 0;
            CREATE VIEW r AS SELECT id, ts, id / 100000 AS k FROM t WHERE side = 1;
            CREATE TABLE o (n BIGINT, total BIGINT, text STRING) WITH ('connector' = 'print', 'changes' = 'final');
            INSERT INTO o SELECT COUNT(r.id), SUM(l.id), RIGHT(MAX(s), 5) FROM """
        for join in [
            "l LEFT JOIN r ON l.k = r.k",
            "(SELECT id, MAX(s) AS s, MAX(k) AS k FROM l GROUP BY id) l LEFT JOIN r ON l.k = r.k",
            "l LEFT JOIN r ON l.k = r.k AND r.ts BETWEEN l.ts AND l.ts + INTERVAL '1' HOUR",
        ]:
            printed = self.weir("sql", "--parallelism", "1", *on_disk("256KiB"), "--state-scratch", "scratch", stdin=script + join)
            self.assertIn(f"+I[24000, {2 * sum(range(12_000))}, 11999]", printed, join)


class Cost(WeirTest):
    def bytes_read_per_row(self, query, rows_a_key):
        rows = 1000 * rows_a_key
        (self.folder / "t.csv").write_text("".join(f"{number},{number * 7919 % 1000},{number:060}\n" for number in range(rows)))
        script = f"""
            CREATE TABLE t (id BIGINT, k INT, s STRING, ts AS TO_TIMESTAMP_LTZ(id, 0), WATERMARK FOR ts AS ts - INTERVAL '10' DAY)
            WITH ('connector' = 'filesystem', 'path' = 't.csv', 'format' = 'csv');
            CREATE VIEW updating AS SELECT MIN(k) AS k, SUM(id) AS id FROM t GROUP BY id;
            CREATE VIEW retracting AS SELECT MIN(k) AS k, SUM(MOD(id * 7919, 10007)) AS id FROM t GROUP BY MOD(id, {rows // 2});
            CREATE VIEW few AS SELECT * FROM t WHERE id < 1000;
            CREATE TABLE o WITH ('connector' = 'blackhole') AS {query}"""
        before = bytes_read()
        self.weir("sql", "--parallelism", "1", *on_disk("256KiB"), "--state-scratch", "scratch", stdin=script)
        return (bytes_read() - before) / rows

    @unittest.skipUnless(Path("/proc/self/io").exists(), "the kernel does not count reads")
    def test_a_row_reads_a_bounded_number_of_bytes_however_large_its_key_is(self):
        queries = [
            "SELECT k, COUNT(DISTINCT s) AS n FROM t GROUP BY k",
            "SELECT t.s FROM t JOIN few ON t.k = few.k",
            "SELECT u.id FROM updating u JOIN few ON u.k = few.k",
            "SELECT t.s FROM t JOIN few ON t.k = few.k AND few.ts BETWEEN t.ts - INTERVAL '1' SECOND AND t.ts",
            ranked("k, id", "updating", "PARTITION BY k ORDER BY id", "n <= 3"),
            ranked("k, id", "retracting", "PARTITION BY k ORDER BY id", "n <= 3"),
        ]
        for query in effort(queries[:1], queries):
            # Loading a row's key as a whole reads over 5,000 bytes.
            self.assertLess(self.bytes_read_per_row(query, 100), 4000, query)

    @unittest.skipUnless(Path("/proc/self/io").exists(), "the kernel does not count reads")
    def test_a_top_n_retracts_equal_rows_without_reading_their_tombstones(self):
        copies = 15_000
        changes = [{"op": "c", "after": {"v": v}} for v in [*range(50), *[99] * copies, 100]]
        changes += [{"op": "d", "before": {"v": v}} for v in [*[99] * (copies - 1), *range(50)]]
        (self.folder / "t.json").write_text("".join(json.dumps(change) + "\n" for change in changes))
        script = """
            CREATE TABLE t (v INT) WITH ('connector' = 'filesystem', 'path' = 't.json', 'format' = 'debezium-json');
            CREATE TABLE o WITH ('connector' = 'print', 'changes' = 'final') AS SELECT v FROM t ORDER BY v LIMIT 3"""
        before = bytes_read()
        printed = self.weir("sql", "--quiet", "--parallelism", "1", *on_disk("256KiB"), "--state-scratch", "scratch", stdin=script)
        self.assertCountEqual(printed.splitlines(), ["+I[99]", "+I[100]"])
        self.assertLess((bytes_read() - before) / copies, 20_000)


if __name__ == "__main__":
    unittest.main()
