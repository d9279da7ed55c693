"""The hash aggregate of batch mode must give DuckDB's rows: for every kind of key, with DISTINCT and grouping sets, in memory and spilled,
and while it is killed and rescaled."""

import random
import unittest
from collections import Counter

import written_rows
from effort import effort, long_only
from harness import WEIR, WeirTest, worker_memory
from run import ON_DISK, SEED, Run
from wheels import wheel

BATCH = "SET 'execution.runtime-mode' = 'batch';\n"
COLUMNS = "id INT, few INT, dense INT, sparse BIGINT, falling BIGINT, name STRING, flag BOOLEAN, price DECIMAL(9, 2), wide DECIMAL(30, 0)"
ROWS = 6000  # more groups than one block holds

KEYS = ["id", "few", "dense", "sparse", "falling", "name", "flag", "price", "wide"]
CALLS = [
    "COUNT(*)",
    "COUNT(name)",
    "SUM(dense)",
    "SUM(price)",
    "CAST(ROUND(AVG(price) * COUNT(price), 1) - SUM(price) AS INT)",
    "SUM(wide)",
    "MIN(sparse)",
    "MAX(price)",
    "MAX(wide)",
    "SUM(few) FILTER (WHERE flag)",
    "SUM(price * (1 - price) * (few + price))",
]
DISTINCT_CALLS = [
    ["COUNT(DISTINCT name)"],
    ["SUM(DISTINCT price)", "SUM(price)", "COUNT(DISTINCT price)"],
    ["COUNT(DISTINCT few) FILTER (WHERE flag)"],
    ["COUNT(DISTINCT few)", "COUNT(DISTINCT few) FILTER (WHERE flag)"],
]
SETS = ["ROLLUP ({0}, {1})", "CUBE ({0}, {1})", "{0}, ROLLUP ({1})", "GROUPING SETS (({0}), ({1}), ({0}), ())"]


def random_row(chance, number):
    key = chance.randrange(900)
    row = {
        "few": key % 3,
        "dense": key,
        "sparse": key if number < ROWS // 2 else chance.choice([key, 2**63 - 1 - key, -(2**63) + key]),
        "falling": -(2**63) + (ROWS - 1 - number) // 2,
        "name": f"{key % 200:0{key % 50}}",
        "flag": chance.random() < 0.5,
        "price": chance.randrange(-500, 500) / 4,
        "wide": key * chance.choice([1, 2**64]),
    }
    return {"id": number, **{name: None if chance.random() < 0.03 else value for name, value in row.items()}}


def query(keys, calls, group_by=None, table="t"):
    chosen = ", ".join([*keys, *(f"{call} AS c{number}" for number, call in enumerate(calls))])
    return f"SELECT {chosen} FROM {table}" + (f" GROUP BY {group_by or ', '.join(keys)}" if keys else "")


def random_queries(chance):
    def calls(more=()):
        chosen = [*chance.sample(CALLS, 2), *more]
        return chance.sample(chosen, len(chosen))

    queries = [query([], CALLS), query([], calls(DISTINCT_CALLS[1]), table="t WHERE id < 0")]
    for _ in range(effort(1, 4)):
        queries += [query([key], calls()) for key in ("id", "sparse", "falling", "few")]
        queries += [query(chance.sample(KEYS[1:], count), calls()) for count in (1, 2, 3)]
        queries += [query(chance.sample(KEYS[1:], chance.randrange(2)), calls(more)) for more in DISTINCT_CALLS]
        queries.append(f"SELECT DISTINCT name, {chance.choice(['few', 'flag'])} FROM t")
        for sets in SETS:
            keys = [chance.choice(["few", "flag"]), chance.choice(["dense", "name"])]
            more = [f"GROUPING({keys[1]})", *chance.choice([[], [], DISTINCT_CALLS[0]])]
            queries.append(query(keys, calls(more), sets.format(*keys)))
    return queries


def csv_text_of(value):
    return "" if value is None else str(value).lower()


class HashAggregate(WeirTest):
    def case(self):
        """Returns a script of random queries, and the rows that it must write."""
        path = self.folder / "t.csv"
        rows = (random_row(self.chance, number) for number in range(ROWS))
        path.write_text("".join(",".join(map(csv_text_of, row.values())) + "\n" for row in rows))
        database, wanted = wheel("duckdb").connect(config={"threads": 1}), Counter()
        database.execute(f"CREATE TABLE t ({COLUMNS}); COPY t FROM '{path}' (HEADER false)")
        text = f"{BATCH} CREATE TABLE t ({COLUMNS}) WITH ({self.files(path)}, 'csv.null-literal' = '');\n"
        for number, sql in enumerate(random_queries(self.chance)):
            text += f"CREATE TABLE q{number} WITH ({self.files(f'${{OUT}}/q{number}')}) AS {sql};\n"
            lines = "".join(",".join(map(csv_text_of, row)) + "\n" for row in database.sql(sql).fetchall())
            wanted.update((f"q{number} ({kind})", written_rows.text_of(row)) for kind, row, _ in written_rows.changes_in(lines))
        (self.folder / "groups.sql").write_text(text)
        return self.folder / "groups.sql", wanted

    def files(self, path):
        return f"'connector' = 'filesystem', 'path' = '{path}', 'format' = 'csv'"

    def check(self, run, outcome, wanted):
        self.assertEqual(outcome[0], 0, outcome[1])
        self.assertFalse(written_rows.difference(wanted, written_rows.rows_in(run.out)), run.text)

    def sequence(self, rows):
        options = f"'fields.id.kind' = 'sequence', 'fields.id.start' = '1', 'fields.id.end' = '{rows}', 'rows-per-second' = '1000000000'"
        return f"CREATE TABLE t (id BIGINT) WITH ('connector' = 'datagen', {options});"

    def test_in_memory_and_spilled(self):
        script, wanted = self.case()
        for name, options in {"one": [1], "three": [3], "spilled": [2, *ON_DISK[:-1], "256KiB", "--state-scratch=scratch"]}.items():
            with self.subTest(name):
                run = Run(script, self.folder / name)
                self.check(run, run.weir(WEIR, *options), wanted)

    def test_kills_and_rescaling(self):
        script, wanted = self.case()
        run = Run(script, self.folder / "run")
        self.check(run, run.killed_at_length(WEIR, random.Random(SEED), 4000, (0.6, 0.9)), wanted)

    def test_a_job_that_is_killed_while_it_emits_repeats_no_group(self):
        groups = effort(10_000, 40_000)
        slow = "SHA512(REPEAT(CAST(id + COUNT(*) AS STRING), 1000)) <> ''"
        select = f"SELECT id, COUNT(*) AS c FROM (SELECT MOD(id, {groups}) AS id FROM t) GROUP BY id HAVING {slow}"
        script = self.folder / "slow.sql"
        script.write_text(f"{BATCH} {self.sequence(2 * groups)} CREATE TABLE q WITH ({self.files('${OUT}/q')}) AS {select};")
        lines = "".join(f"{key},2\n" for key in range(groups))
        wanted = Counter((f"q ({kind})", written_rows.text_of(row)) for kind, row, _ in written_rows.changes_in(lines))
        for name, memory in {"memory": [], "spilled": [*ON_DISK[:-1], "256KiB"]}.items():
            with self.subTest(name):
                run = Run(script, self.folder / name)
                options = [f"--state-dir={run.folder}/state", "--checkpoint-interval=10ms", "--resume", *memory]
                process = self.start("sql", run.script, "--quiet", "--parallelism=2", *options)
                self.wait_for(process, lambda run=run: written_rows.rows_in(run.out).total() > 0, "the first groups")
                self.kill(process)
                self.check(run, run.weir(WEIR, 3, *options), wanted)

    def test_spilled_rows_keep_their_order_across_a_restore(self):
        path = self.folder / "t.csv"
        path.write_text("".join(f"{number}\n" for number in range(ROWS)))
        select = "SELECT COUNT(*) FROM (SELECT FIRST_VALUE(id) AS a, LAST_VALUE(id) AS b FROM t GROUP BY MOD(id, 500)) WHERE b - a = 5500"
        script = self.folder / "order.sql"
        script.write_text(
            f"{BATCH} CREATE TABLE t (id INT) WITH ({self.files(path)}); CREATE TABLE progress WITH ({self.files('${OUT}/progress')}) AS "
            f"SELECT id FROM t; CREATE TABLE q WITH ({self.files(self.folder / 'q')}) AS {select};"
        )
        run = Run(script, self.folder / "run")
        options = [f"--state-dir={run.folder}/state", "--checkpoint-interval=20ms", "--resume", *ON_DISK[:-1], "16KiB"]
        run.script.write_text("SET 'weir.source.rows-per-second' = '5000'; " + run.text)
        process = self.start("sql", run.script, "--quiet", "--parallelism=1", *options)
        self.wait_for(process, lambda: written_rows.rows_in(run.out).total() >= 1500, "the first rows")
        self.kill(process)
        run.script.write_text(run.text)
        self.assertEqual(run.weir(WEIR, 1, *options), (0, ""))
        self.assertEqual("".join(part.read_text() for part in (self.folder / "q").glob("part*")), "500\n")

    @long_only
    def test_groups_may_exceed_the_memory_limit(self):
        groups = "SELECT COUNT(*) AS c FROM t GROUP BY REPEAT('x', 1000) || CAST(MOD(id, 150000) AS STRING)"
        script = BATCH + self.sequence(200_000) + f"SELECT COUNT(*), SUM(c * c) FROM ({groups})"
        self.assertIn("+I[150000, 300000]", self.weir("sql", "-e", script, "--quiet", *worker_memory("128MiB")))

    def test_keys_whose_hashes_collide_stay_apart(self):
        """The table compares 32 bits of a hash, which about 30 pairs of these keys share."""
        groups = "SELECT COUNT(*) AS c FROM t GROUP BY CAST(MOD(id, 500000) * 7919 AS STRING), MOD(id, 100)"
        script = BATCH + self.sequence(1_000_000) + f"SELECT COUNT(*), MIN(c), MAX(c) FROM ({groups})"
        self.assertIn("+I[500000, 2, 2]", self.weir("sql", "-e", script, "--quiet", "--parallelism=1"))

    def test_all_nans_are_one_key(self):
        script = BATCH + self.sequence(4) + "SELECT COUNT(*) FROM t GROUP BY IF(id > 2, -1e0, 1e0) * ((id - id) / 0e0)"
        self.assertEqual(self.weir("sql", "-e", script, "--quiet", "--parallelism=1"), "+I[4]\n")

    def test_input_that_grows_after_the_end_is_refused(self):
        (self.folder / "t").mkdir()
        (self.folder / "t/first").write_text("1\n")
        script = f"{BATCH} CREATE TABLE t (id INT) WITH ({self.files(self.folder / 't')}); SELECT COUNT(*) FROM t"
        command = ["sql", "-e", script, "--quiet", "--parallelism=1"]
        self.assertEqual(self.weir(*command, "--state-dir=state", "--savepoint=saved"), "+I[1]\n")
        self.assertEqual(self.weir(*command, "--from-savepoint=saved"), "")
        (self.folder / "t/later").write_text("2\n")
        self.assertIn("has grown after it was read to its end", self.weir(*command, "--from-savepoint=saved", status=1))


if __name__ == "__main__":
    unittest.main()
