"""The base of tests that write, read and inspect one Delta table."""

import json

from parquet_rows import ParquetTest, pa, pq
from wheels import wheel

deltalake = wheel("deltalake")
ONE_BY_ONE = "SET 'table.dml-sync' = 'true';"


class DeltaTest(ParquetTest):
    columns = "id BIGINT"

    def setUp(self):
        super().setUp()
        self.place = self.folder.resolve() / "t"
        self.log = self.place / "_delta_log"

    def table(self, options=None, parts=""):
        more = "".join(f", '{key}' = '{value}'" for key, value in (options or {}).items())
        partitions = parts and f"PARTITIONED BY ({parts})"
        return f"CREATE TABLE t ({self.columns}) {partitions} WITH ('connector' = 'delta', 'table-path' = '{self.place}'{more});"

    def inserts(self, *rows, **table):
        """A script with one commit for each row."""
        return ONE_BY_ONE + self.table(**table) + "".join(f"INSERT INTO t VALUES ({row});" for row in rows)

    def query(self, where="TRUE", **options):
        return self.table(options) + f"SELECT id FROM t WHERE {where};"

    def ids(self, where="TRUE", **options):
        return sorted(int(row[3:-1]) for row in self.rows(self.query(where, **options)))

    def stream(self, count, **options):
        job = self.follow(self.query(mode="streaming", updateCheckIntervalMillis=20, **options))
        return sorted(int(row[3:-1]) for row in self.first_rows(job, count))

    def open(self):
        return deltalake.DeltaTable(self.place)

    def append(self, columns, **options):
        deltalake.write_deltalake(self.place, pa.table(columns), mode="append", **options)

    def by_delta_rs(self, query):
        return pa.table(deltalake.QueryBuilder().register("t", self.open()).execute(query).read_all())

    def assert_ids(self, wanted, where="TRUE"):
        self.assertEqual(self.ids(where), list(wanted), where)
        self.assertEqual(sorted(self.by_delta_rs(f"SELECT id FROM t WHERE {where}")["id"].to_pylist()), list(wanted), where)

    def versions(self):
        return sorted(int(file.stem) for file in self.log.glob("?" * 20 + ".json"))

    def commit_file(self, version):
        return self.log / f"{version:020}.json"

    def actions(self, kind, *versions):
        lines = [line for version in versions or self.versions() for line in self.commit_file(version).read_text().splitlines()]
        return [action[kind] for action in map(json.loads, lines) if kind in action]

    def commit(self, *actions):
        self.commit_file(self.versions()[-1] + 1).write_text("\n".join(map(json.dumps, actions)))

    def checkpoint(self):
        return max(self.log.glob("*.checkpoint.parquet"))

    def checkpointed(self, kind):
        return pq.read_table(self.checkpoint())[kind].drop_null().to_pylist()

    def drop_history(self):
        """Leaves only the newest classic checkpoint and what follows it."""
        newest = self.checkpoint()
        for file in self.log.glob("0*"):
            if file.name[:20] < newest.name[:20]:
                file.unlink()
