"""The tables and queries of TPC-H and TPC-DS, from DuckDB's generators. Both engines get the same query text, apart from its quotes."""

import json
import re
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / "sql"))

from wheels import installed, made_once

GENERATOR_VERSION = "1.5.5"  # the newest DuckDB whose signed generator extensions are on PyPI
GENERATE = """
import json, sys
from pathlib import Path
import duckdb
site, suite, scale, folder = sys.argv[1:]
database = duckdb.connect()
database.execute(f"LOAD '{next(Path(site).glob(f'**/{suite}.duckdb_extension'))}'")
database.execute(f"CALL {'dbgen' if suite == 'tpch' else 'dsdgen'}(sf = {scale})")
tables = {name: [row[:2] for row in database.sql(f"DESCRIBE {name}").fetchall()] for name, in database.sql("SHOW TABLES").fetchall()}
for name in tables:
    database.execute(f"COPY {name} TO '{folder}/{name}.parquet'")
queries = dict(database.sql(f"FROM {suite}_queries()").fetchall())
Path(folder, "suite.json").write_text(json.dumps({"tables": tables, "queries": queries}))
"""

# Aliases that are reserved words in Flink's SQL.
RESERVED = re.compile(r"\b(?:value|year|returns|at)\b(?!\s+FROM\s+[lo]_)", re.IGNORECASE)


@dataclass
class Suite:
    folder: Path
    tables: dict
    queries: dict

    def tables_of(self, query):
        return [name for name in self.tables if re.search(rf"\b{name}\b", query, re.IGNORECASE)]


def portable(query, integers):
    """Rewrites what the two dialects refuse or compute differently: AVG of integers is an integer in Flink's SQL."""
    query = RESERVED.sub(r'"\g<0>"', query.strip().rstrip(";"))
    query = re.sub(r"d_date \+ (\d+)\b", r"d_date + INTERVAL '\1' DAY", query)
    average = re.compile(r"\b(avg|stddev_samp)\((\w+)\)", re.IGNORECASE)
    return average.sub(lambda call: f"{call[1]}(CAST({call[2]} AS DOUBLE))" if call[2] in integers else call[0], query)


def load(name, scale):
    """Generates the suite into the user's cache, unless it is there."""

    def generate(folder):
        packages = [f"{package}=={GENERATOR_VERSION}" for package in ("duckdb", "duckdb-extension-tpch", "duckdb-extension-tpcds")]
        site = installed(f"tpc-{GENERATOR_VERSION}", packages)
        folder.mkdir()
        subprocess.run([sys.executable, "-c", GENERATE, site, name, str(scale), folder], env={"PYTHONPATH": site}, check=True)

    folder = made_once(f"{name}-{scale:g}", generate)
    stored = json.loads((folder / "suite.json").read_text())
    integers = {column for columns in stored["tables"].values() for column, kind in columns if kind in ("INTEGER", "BIGINT")}
    integers.add("agg1")  # an alias in query 27 of TPC-DS
    return Suite(folder, stored["tables"], {int(number): portable(query, integers) for number, query in stored["queries"].items()})
