"""Random queries must end with DuckDB's rows. They run in streaming mode, over two tables that append and a changelog, in each of run.py's
modes. They also run in batch mode, over the rows that remain.

WEIR_SEED replays a run, and WEIR_SCRIPTS says how many scripts of five queries it has. DuckDB comes from pip, once.
"""

import json
import os
import random
import tempfile
import unittest
from collections import Counter
from pathlib import Path

import written_rows
from effort import effort
from harness import WEIR
from random_queries import COLUMNS, Queries, guarded, random_row
from run import MODES, SEED, Run
from wheels import wheel

DECLARED = ", ".join(f"{name} {kind}" for name, kind in COLUMNS.items())
MOST_ROWS = 20_000  # of a result; joins of joins may have millions
# The rows come a few at a time, since an operator that gets its whole input at once has no intermediate results.
BATCH = ["SET 'execution.runtime-mode' = 'batch'", "SET 'weir.source.rows-per-second' = '1000'"]


def history(chance, changes):
    """Debezium's records of a table, and the rows that remain. `changes` is the share of deletes and updates."""
    records, rows = [], []
    for _ in range(chance.choice([0, 3, 25, 25, 40, 40])):
        before = rows.pop(chance.randrange(len(rows))) if rows and chance.random() < changes else None
        after = None if before and chance.random() < 0.6 else random_row(chance)
        records.append({"op": "d" if not after else "u" if before else "c", "before": before, "after": after})
        rows += [after] if after else []
    return records, rows


def file_table(name, file, form, lines):
    file.write_text("".join(json.dumps(line) + "\n" for line in lines))
    return f"CREATE TABLE {name} ({DECLARED}) WITH ('connector' = 'filesystem', 'path' = '{file}', 'format' = '{form}')"


def make_tables(chance, folder, database):
    """Fills files and the database alike. Returns the statements that declare the files, for streaming mode and for batch mode."""
    streaming, batch = [], []
    for name, changes in {"x": 0, "y": 0, "z": 0.45}.items():
        records, rows = history(chance, changes)
        batch.append(file_table(name, folder / name, "json", rows))
        streaming.append(file_table(name, folder / f"{name}-changes", "debezium-json", records) if changes else batch[-1])
        database.execute(f"CREATE OR REPLACE TABLE {name} ({DECLARED})")
        if rows:
            database.execute(f"COPY {name} FROM '{folder / name}' (FORMAT json)")
    return streaming, batch


def make_case(chance, folder, database):
    """Returns the scripts for streaming mode and for batch mode, and the rows that both must write."""

    def rows_of(query):
        return database.execute(guarded(query)).fetchall()

    (streaming, batch), wanted = make_tables(chance, folder, database), Counter()
    for number in range(5):
        query = Queries(chance, "xyzz", rows_of).query(chance.randint(1, 3))
        rows = rows_of(f"SELECT to_json(result) FROM ({query.text}) result LIMIT {MOST_ROWS}")
        if len(rows) == MOST_ROWS:
            continue
        wanted.update((f"q{number} (debezium-json)", written_rows.text_of(written_rows.parse(row))) for (row,) in rows)
        sink = f"'connector' = 'filesystem', 'path' = '${{OUT}}/q{number}', 'format' = 'debezium-json'"
        batch.append(f"CREATE TABLE q{number} WITH ({sink}) AS {query.text}")
        streaming.append(guarded(batch[-1]))
    for name, statements in {"streaming": streaming, "batch": BATCH + batch}.items():
        (folder / f"{name}.sql").write_text("".join(statement + ";\n" for statement in statements))
    return folder / "streaming.sql", folder / "batch.sql", wanted


class RandomQueries(unittest.TestCase):
    scripts = effort(8, 40)

    def test_results_end_with_the_rows_of_duckdb(self):
        database = wheel("duckdb").connect(config={"threads": 1})
        database.execute("SET integer_division = true")
        first = int(SEED)
        for seed in range(first, first + int(os.environ.get("WEIR_SCRIPTS", self.scripts))):
            with tempfile.TemporaryDirectory() as scratch:
                streaming, batch, wanted = make_case(random.Random(seed), Path(scratch), database)
                for script, mode in [*((streaming, mode) for mode in MODES), (batch, MODES[seed % len(MODES)])]:
                    with self.subTest(f"WEIR_SEED={seed} WEIR_SCRIPTS=1", script=script.stem, mode=mode):
                        run = Run(script, Path(scratch) / script.stem / mode)
                        status, said = run.in_mode(WEIR, mode, seed)
                        fault = (
                            f"exit status {status}: {said}"
                            if status != 0
                            else written_rows.difference(wanted, written_rows.rows_in(run.out))
                        )
                        self.assertFalse(fault, f"of\n{run.text}")


if __name__ == "__main__":
    unittest.main()
