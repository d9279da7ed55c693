"""The hash join of batch mode must give DuckDB's rows: for every join type and kind of key, with either side as the build side, in memory
and spilled, with runtime filters, and while it is killed and rescaled."""

import json
import random
import unittest
from collections import Counter

import written_rows
from effort import effort, long_only
from harness import WEIR, worker_memory
from nodes import ClusterTest
from run import ON_DISK, SEED, Run
from wheels import wheel

BATCH = "SET 'execution.runtime-mode' = 'batch';\n"
COLUMNS = "id INT, dense INT, sparse BIGINT, name STRING, v INT"
SIZES = {"few": 300, "many": 2500}

KEYS = [
    "a.dense = b.dense",
    "a.sparse = b.sparse",
    "a.id = b.dense",
    "a.dense = b.sparse",
    "a.name = b.name",
    "a.dense = b.dense AND a.v = b.v",
    "a.sparse = b.sparse AND a.name = b.name",
    "a.dense IS NOT DISTINCT FROM b.dense",
    "a.dense + 1 = b.id",
]
RESIDUALS = ["", "", " AND a.v < b.v", " AND a.v <> b.v", " AND b.name >= a.name", " AND a.v + b.v > 9", " AND a.v > 3"]
SHAPES = [
    *(f"SELECT a.id AS x, b.name AS y FROM {{a}} a {kind} JOIN {{b}} b ON {{on}}" for kind in ("INNER", "LEFT", "RIGHT", "FULL")),
    *(f"SELECT id, name FROM {{a}} a WHERE {test} (SELECT * FROM {{b}} b WHERE {{on}})" for test in ("EXISTS", "NOT EXISTS")),
    "SELECT id, CASE WHEN EXISTS (SELECT * FROM {b} b WHERE {on}) THEN 1 ELSE 0 END AS found FROM {a} a",
]
OTHERS = [
    "SELECT id FROM {a} WHERE dense NOT IN (SELECT dense FROM {b} WHERE dense > 50)",
    "SELECT id FROM {a} WHERE v > (SELECT MIN(v) FROM {a}) AND dense IN (SELECT id FROM {b})",
    "SELECT a.id, (SELECT b.v FROM {b} b WHERE b.id = a.dense) AS v FROM {a} a",
    "SELECT a.id AS x, b.id AS y FROM {a} a LEFT JOIN {b} b ON a.id < 4 AND a.v > b.id",
    "SELECT a.id, c FROM {a} a JOIN (SELECT dense, COUNT(*) AS c FROM {b} GROUP BY dense) b ON a.sparse = b.dense WHERE a.v = 1",
    "SELECT a.id, b.v FROM {a} a JOIN {b} b ON a.dense = b.id LEFT JOIN {a} c ON b.dense = c.id WHERE c.v IS NULL",
    "SELECT COUNT(*) AS c FROM {a} a, (SELECT * FROM {b} WHERE id < 5) b",
    "SELECT a.id FROM {a} a JOIN {b} b ON a.id = b.id",
    "SELECT COUNT(*) AS c FROM {a} a FULL JOIN (SELECT * FROM {b} WHERE id < 0) b ON a.id = b.id",
]


def random_row(chance, number):
    key = chance.randrange(400)
    name = str(key).rjust(key % 20, "0é漢"[key % 3])
    row = {"dense": key, "sparse": chance.choice([key, key * 2**54, -key * 2**54]), "name": name, "v": chance.randrange(10)}
    return {"id": number, **{name: None if chance.random() < 0.03 else value for name, value in row.items()}}


def random_queries(chance):
    """Each shape in both orders of the tables, so that each side is built."""
    queries = []
    for a, b in ("few", "many"), ("many", "few"):
        for shape in SHAPES * effort(1, 8):
            queries.append(shape.format(a=a, b=b, on=chance.choice(KEYS) + chance.choice(RESIDUALS)))
        queries += [query.format(a=a, b=b) for query in chance.sample(OTHERS, effort(3, len(OTHERS)))]
    return queries


class HashJoin(ClusterTest):
    def case(self, form, most=None):
        """Returns a script of random queries over files of this format, and the rows that it must write."""
        database, text, wanted = wheel("duckdb").connect(config={"threads": 1}), BATCH, Counter()
        for name, size in SIZES.items():
            path = self.folder / f"{name}.json"
            path.write_text("".join(json.dumps(random_row(self.chance, number)) + "\n" for number in range(size)))
            database.execute(f"CREATE TABLE {name} ({COLUMNS}); COPY {name} FROM '{path}'; COPY {name} TO '{self.folder}/{name}.parquet'")
            text += f"CREATE TABLE {name} ({COLUMNS}) WITH ({self.options_of(f'{self.folder}/{name}.{form}', form)});\n"
        queries = random_queries(self.chance)
        for number, query in enumerate(self.chance.sample(queries, most or len(queries))):
            text += f"CREATE TABLE q{number} WITH ({self.options_of(f'${{OUT}}/q{number}', 'csv')}) AS {query};\n"
            lines = "".join(",".join("" if v is None else str(v) for v in row) + "\n" for row in database.sql(query).fetchall())
            wanted.update((f"q{number} ({kind})", written_rows.text_of(row)) for kind, row, _ in written_rows.changes_in(lines))
        (self.folder / "joins.sql").write_text(text)
        return self.folder / "joins.sql", wanted

    def options_of(self, path, form):
        return f"'connector' = 'filesystem', 'path' = '{path}', 'format' = '{form}'"

    def check(self, run, outcome, wanted):
        self.assertEqual(outcome[0], 0, outcome[1])
        self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), run.text)

    def test_in_memory_and_spilled(self):
        for form in "json", "parquet":  # joins share the scans of the first, and have their own of the second
            script, wanted = self.case(form)
            for name, options in {
                "one": [1],
                "three": [3, *worker_memory("512MiB")],
                "spilled": [2, *ON_DISK[:-1], "16KiB", "--state-scratch=scratch"],
            }.items():
                with self.subTest(form=form, mode=name):
                    run = Run(script, self.folder / f"{form}-{name}")
                    self.check(run, run.weir(WEIR, *options), wanted)

    def test_kills_and_rescaling(self):
        for form in "json", "parquet":
            script, wanted = self.case(form)
            with self.subTest(form):
                run = Run(script, self.folder / form)
                self.check(run, run.killed_at_length(WEIR, random.Random(SEED), 2000, (0.5, 0.8)), wanted)

    @long_only
    def test_live_rescaling_on_a_cluster(self):
        script, wanted = self.case("parquet", most=6)
        run = Run(script, self.folder / "run")
        run.script.write_text("SET 'weir.source.rows-per-second' = '40'; " + run.text)
        self.start_nodes(2)
        self.weir("submit", str(run.script), "--parallelism=1")
        for parallelism in "231":
            self.wait_until(lambda: self.job("joins")["status"] == "running", "the job")
            self.weir("savepoint", "joins", str(self.folder / parallelism), "--keep-running", "--wait")
            self.assertIn("done", self.weir("rescale", "joins", parallelism))
        run.script.write_text(run.text)
        self.weir("upgrade", "joins", str(run.script), "--probation=0s")
        self.wait_until(lambda: self.job("joins")["status"] == "finished", "the end of the job")
        self.check(run, (0, ""), wanted)

    def sequence(self, name, rows):
        options = f"'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '{rows}', 'rows-per-second' = '1000000000'"
        return f"CREATE TABLE {name} (id BIGINT) WITH ('connector' = 'datagen', {options});"

    def test_both_sides_may_exceed_the_memory_limit(self):
        wide = "SELECT id, LPAD(CAST(id AS STRING), 1000, 'x') AS s FROM"
        query = f"SELECT COUNT(*) FROM ({wide} a) a JOIN ({wide} b) b ON a.s = b.s"
        script = BATCH + self.sequence("a", 150_000) + self.sequence("b", 160_000) + query
        self.assertIn("+I[150000]", self.weir("sql", "-e", script, "--quiet", *worker_memory("128MiB")))

    def test_build_rows_with_null_keys_may_exceed_the_memory_limit(self):
        wide = "SELECT CASE WHEN MOD(id, 100) = 0 THEN id END AS k, CONCAT(CAST(id AS STRING), REPEAT('x', 1000)) AS s FROM a"
        query = f"SELECT COUNT(s), COUNT(b.id) FROM ({wide}) a LEFT JOIN b ON a.k = b.id"
        script = BATCH + self.sequence("a", 250_000) + self.sequence("b", 260_000) + query
        self.assertIn("+I[250000, 2500]", self.weir("sql", "-e", script, "--quiet", *worker_memory("128MiB")))

    def test_a_hot_key_with_a_comparison_is_not_quadratic(self):
        tests = [f"NOT EXISTS (SELECT * FROM b WHERE a.id * 0 = b.id * 0 AND b.id {comparison})" for comparison in ("< a.id", "> a.id")]
        script = BATCH + self.sequence("a", 500_000) + self.sequence("b", 500_000) + f"SELECT SUM(id) FROM a WHERE {' OR '.join(tests)}"
        self.assertIn("+I[500001]", self.weir("sql", "-e", script, "--quiet"))

    def test_a_second_row_of_a_scalar_subquery_fails(self):
        for left, right in (3, 1000), (1000, 3):
            script = BATCH + self.sequence("a", left) + self.sequence("b", right) + "SELECT (SELECT id FROM b WHERE b.id / 2 = a.id) FROM a"
            self.assertIn("a scalar subquery has more than one row", self.weir("sql", "-e", script, "--quiet", status=1))

    def test_input_that_grows_after_the_end_is_refused_or_joined(self):
        tables = "".join(f"CREATE TABLE {name} (id INT) WITH ({self.options_of(self.folder / name, 'csv')});" for name in "ab")
        for setting, status, said in ("true", 1, "has grown after it was read to its end"), ("false", 0, "+I[2]"):
            for grown in "ab":
                script = f"{BATCH} SET 'weir.batch.operators' = '{setting}'; {tables} SELECT a.id FROM a JOIN b ON a.id = b.id"
                command, saved = ["sql", "-e", script, "--quiet", "--parallelism=1"], f"saved-{setting}-{grown}"
                for name in "ab":
                    (self.folder / name).mkdir(exist_ok=True)
                    (self.folder / name / "later").unlink(missing_ok=True)
                    (self.folder / name / "first").write_text("1\n" if name == grown else "1\n2\n")
                self.assertEqual(self.weir(*command, f"--state-dir={saved}-state", f"--savepoint={saved}"), "+I[1]\n")
                self.assertEqual(self.weir(*command, f"--from-savepoint={saved}"), "")
                (self.folder / grown / "later").write_text("2\n")
                self.assertIn(said, self.weir(*command, f"--from-savepoint={saved}", status=status))


if __name__ == "__main__":
    unittest.main()
