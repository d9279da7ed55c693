"""In batch mode every operator emits final rows only. Each query here fails, or gives a wrong number, if it sees an intermediate row."""

import json
import random
import unittest
from collections import Counter

import written_rows
from harness import WEIR, WeirTest
from run import ON_DISK, SEED, Run

BATCH = "SET 'execution.runtime-mode' = 'batch';\n"
ROWS = 3000  # several batches

# A query over numbers (id), which has 1 to ROWS, and its rows. Partners and decisive values come last.
QUERIES = {
    "infinite_ratio": (
        """SELECT AVG(r), SUM(r) FROM (
             SELECT SUM(IF(id <= 20, 1e0, 0e0)) / SUM(IF(id > {n} - 10, 1e0, 0e0)) AS r FROM numbers GROUP BY MOD(id, 2))""",
        [(2, 4)],
    ),
    "huge_ratio": (
        """SELECT SUM(r) FROM (
             SELECT SUM(IF(id <= 2, 10e0, 0e0)) / SUM(CASE WHEN id = 1 THEN 1e-18 WHEN id IN (2, {n} - 1) THEN 5e0 ELSE 0e0 END) AS r
             FROM numbers GROUP BY MOD(id, 2))""",
        [(4,)],
    ),
    "zero_sum": ("SELECT 100 / SUM(IF(id = {n}, 1, 0)) FROM numbers", [(100,)]),
    "many_groups": ("SELECT SUM(1 / (c - 1)) FROM (SELECT COUNT(*) AS c FROM numbers GROUP BY MOD(id, {n} / 2))", [(ROWS // 2,)]),
    "grouping_sets": ("SELECT 1 / (COUNT(*) / ({n} / 2)) FROM numbers GROUP BY ROLLUP (MOD(id, 2))", [(1,), (1,), (0,)]),
    "no_rows": ("SELECT COUNT(*) FROM numbers WHERE id < 0", [(0,)]),
    "scalar_having": ("SELECT (SELECT MOD(id, 2) FROM numbers WHERE id > 1 GROUP BY MOD(id, 2) HAVING COUNT(*) < {n} / 2)", [(1,)]),
    "scalar_except": ("SELECT (SELECT id FROM numbers EXCEPT SELECT id FROM reversed WHERE id <> 7)", [(7,)]),
    "scalar_except_all": ("SELECT (SELECT MOD(id, 5) FROM numbers EXCEPT ALL SELECT MOD(id, 5) FROM reversed WHERE id <> 7)", [(2,)]),
    "scalar_not_exists": (
        "SELECT (SELECT id FROM numbers a WHERE NOT EXISTS (SELECT * FROM reversed b WHERE a.id = b.id AND b.id <> 7))",
        [(7,)],
    ),
    "scalar_not_in": ("SELECT (SELECT id FROM numbers WHERE id NOT IN (SELECT NULLIF(id, 0) FROM reversed WHERE id <> 7))", [(7,)]),
    "mark": ("SELECT SUM(1 / IF(id IN (SELECT id FROM reversed), 1, 0)) FROM numbers", [(ROWS,)]),
    "left_join": ("SELECT SUM(a.id / COALESCE(b.id, 0)) FROM numbers a LEFT JOIN reversed b ON a.id = b.id", [(ROWS,)]),
    "right_join": ("SELECT SUM(b.id / COALESCE(a.id, 0)) FROM numbers a RIGHT JOIN reversed b ON a.id = b.id", [(ROWS,)]),
    "full_join": (
        """SELECT COUNT(a.id), COUNT(b.id), SUM(1 / IF(a.id = b.id + 5 OR a.id <= 5 OR b.id > {n} - 5, 1, 0))
           FROM numbers a FULL JOIN reversed b ON a.id = b.id + 5""",
        [(ROWS, ROWS, ROWS + 5)],
    ),
    "equal_unmatched_rows": (
        "SELECT COUNT(*) FROM (SELECT MOD(id, 2) AS k FROM numbers) a LEFT JOIN (SELECT id FROM reversed WHERE id = 1) b ON k = id",
        [(ROWS,)],
    ),
    "above_the_mean": (
        "SELECT COUNT(*), SUM(1 / (id / ({n} / 2))) FROM numbers WHERE id > (SELECT AVG(id) FROM numbers)",
        [(ROWS // 2, ROWS // 2 - 1)],
    ),
    "top_of_groups": (
        """SELECT k, 1 / (c / ({n} / 3)) FROM (
             SELECT *, RANK() OVER (ORDER BY k DESC) AS r FROM (SELECT MOD(id, 3) AS k, COUNT(*) AS c FROM numbers GROUP BY MOD(id, 3)))
           WHERE r = 1""",
        [(2, 1)],
    ),
    "changelog": ("SELECT SUM(10 / v), (SELECT id FROM changed WHERE id < 2) FROM changed", [(5 * 150 + 2 * 150, 1)]),
    "changelog_order": ("SELECT LISTAGG(CAST(v AS STRING), '') FROM changed", [("25" * 150,)]),
}


def changelog():
    """Rows are inserted with v = 0 and updated, last to first; one is deleted."""
    first = [{"op": "c", "before": None, "after": {"id": number, "v": 0}} for number in range(301)]
    updates = [{"op": "u", "before": {"id": n, "v": 0}, "after": {"id": n, "v": 5 if n % 2 else 2}} for n in range(300, 0, -1)]
    return [*first, *updates, {"op": "d", "before": {"id": 0, "v": 0}, "after": None}]


class BatchMode(WeirTest):
    def script(self, queries, settings=BATCH):
        """Returns the file of the script, and the rows that it must write."""
        (self.folder / "numbers.csv").write_text("".join(f"{number}\n" for number in range(1, ROWS + 1)))
        (self.folder / "changed.jsonl").write_text("".join(json.dumps(record) + "\n" for record in changelog()))
        files = "'connector' = 'filesystem', 'path'"
        text = f"""{settings}
            CREATE TABLE numbers (id INT) WITH ({files} = '{self.folder}/numbers.csv', 'format' = 'csv');
            CREATE TABLE changed (id INT, v INT) WITH ({files} = '{self.folder}/changed.jsonl', 'format' = 'debezium-json');
            CREATE VIEW reversed AS SELECT {ROWS + 1} - id AS id FROM numbers;\n"""
        wanted = Counter()
        for name, (query, rows) in queries.items():
            sink = f"{files} = '${{OUT}}/{name}', 'format' = 'csv', 'changes' = 'final'"
            text += f"CREATE TABLE {name} WITH ({sink}) AS {query.format(n=ROWS)};\n"
            lines = "".join(",".join(map(str, row)) + "\n" for row in rows)
            wanted.update((f"{name} ({form})", written_rows.text_of(row)) for form, row, _ in written_rows.changes_in(lines))
        (self.folder / "batch.sql").write_text(text)
        return self.folder / "batch.sql", wanted

    def check(self, run, outcome, wanted):
        self.assertEqual(outcome[0], 0, outcome[1])
        self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)))

    def stop_midway(self, run):
        """Leaves a checkpoint that covers a part of the input."""
        run.script.write_text("SET 'weir.source.rows-per-second' = '400'; " + run.text)
        state = run.folder / "state"
        process = self.start("sql", run.script, "--quiet", "--parallelism=2", f"--state-dir={state}", "--checkpoint-interval=20ms")
        self.wait_for(process, lambda: written_rows.rows_in(run.out).total() >= 100, "the first rows")
        self.kill(process)

    def test_no_operator_sees_an_intermediate_row(self):
        script, wanted = self.script(QUERIES)
        for mode in "1", "3", "disk":
            with self.subTest(mode):
                run = Run(script, self.folder / mode)
                self.check(run, run.in_mode(WEIR, mode, SEED), wanted)

    def test_withheld_rows_survive_kills_and_rescaling(self):
        script, wanted = self.script(QUERIES)
        run = Run(script, self.folder / "killed")
        self.check(run, run.killed_at_length(WEIR, random.Random(SEED), 2000, (0.3, 0.5)), wanted)

    def test_no_state_expires(self):
        script, wanted = self.script(
            {name: QUERIES[name] for name in ("left_join", "scalar_except")},
            BATCH + "SET 'table.exec.state.ttl' = '1 ms'; SET 'weir.source.rows-per-second' = '10000';",
        )
        run = Run(script, self.folder / "run")
        self.check(run, run.weir(WEIR, 2), wanted)

    def test_only_the_final_sum_must_fit_its_type(self):
        query = "SELECT SUM(CASE WHEN id <= 2 THEN 2000000000 WHEN id > {n} - 2 THEN -2000000000 ELSE 0 END) FROM numbers"
        script, wanted = self.script({"fits": (query, [(0,)])}, BATCH + "SET 'overflow' = 'fail';")
        run = Run(script, self.folder / "run")
        self.check(run, run.weir(WEIR, 1), wanted)

    def test_intermediate_rows_in_a_checkpoint_are_retracted(self):
        """Up to version 0.11, batch mode stored what streaming mode stores."""
        queries = {
            "progress": ("SELECT id FROM numbers", [(number,) for number in range(1, ROWS + 1)]),
            "groups": ("SELECT c, COUNT(*) FROM (SELECT COUNT(*) AS c FROM numbers GROUP BY MOD(id, 50)) GROUP BY c", [(ROWS // 50, 50)]),
            "joined": ("SELECT COUNT(*), COUNT(b.id) FROM numbers a FULL JOIN reversed b ON a.id = b.id + 5", [(ROWS + 5, ROWS)]),
            "anti": ("SELECT id FROM numbers WHERE id NOT IN (SELECT id FROM reversed WHERE id <> 7)", [(7,)]),
            "others": ("SELECT id FROM numbers EXCEPT SELECT id FROM reversed WHERE id <> 7", [(7,)]),
            "changes": ("SELECT v, COUNT(*) FROM changed GROUP BY v", [(2, 150), (5, 150)]),
        }
        script, wanted = self.script(queries, settings="")
        run = Run(script, self.folder / "run")
        self.stop_midway(run)
        run.script.write_text(BATCH + run.text)
        self.check(run, run.weir(WEIR, 3, "--state-dir=state", "--resume", *ON_DISK), wanted)

    def test_rows_in_flight_after_a_changelog_scan_are_restored(self):
        """Up to version 0.11, batch mode had no operator between a scan and its readers, just as streaming mode has none."""
        slow = "SELECT id, v FROM changed GROUP BY id, v HAVING SHA512(REPEAT(CAST(id + COUNT(*) AS STRING), 200000)) <> ''"
        queries = {
            "progress": ("SELECT id FROM numbers", [(number,) for number in range(1, ROWS + 1)]),
            "slow": (slow, [(number, 5 if number % 2 else 2) for number in range(1, 301)]),
        }
        script, wanted = self.script(queries, settings="")
        run = Run(script, self.folder / "run")
        options = [f"--state-dir={run.folder}/state", "--checkpoint-interval=10ms", "--alignment-limit=0ms"]
        process = self.start("sql", run.script, "--quiet", "--parallelism=2", *options)
        self.wait_for(process, lambda: written_rows.rows_in(run.out).total() > 0, "the first checkpoint")
        self.kill(process)
        run.script.write_text(BATCH + run.text)
        self.check(run, run.weir(WEIR, 2, "--state-dir=state", "--resume"), wanted)

    def test_streaming_mode_refuses_a_checkpoint_with_withheld_groups(self):
        for setting, reason in ("true", "total/hash group"), ("false", "results withheld in batch mode"):
            settings = f"{BATCH} SET 'weir.batch.operators' = '{setting}';"
            script, _ = self.script({"progress": ("SELECT id FROM numbers", []), "total": ("SELECT MAX(id) FROM numbers", [])}, settings)
            run = Run(script, self.folder / setting)
            self.stop_midway(run)
            run.script.write_text(run.text.replace(BATCH, ""))
            status, said = run.weir(WEIR, 2, "--state-dir=state", "--resume")
            self.assertNotEqual(status, 0)
            self.assertIn(reason, said)


if __name__ == "__main__":
    unittest.main()
