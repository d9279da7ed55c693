"""Tables that delta-rs and PyIceberg write, behind one interface, and the base of the tests that read them."""

import re
from collections import Counter

from parquet_rows import ParquetTest, pa, pq
from servers import rows_printed_by
from wheels import wheel

CHANGELOG = ", 'scan.changelog' = 'true'"


def delta_options(place):
    return f"'connector' = 'delta', 'table-path' = '{place}'"


def iceberg_options(place):
    names = f"'warehouse' = '{place.parent.parent}', 'catalog-database' = '{place.parent.name}', 'catalog-table' = '{place.name}'"
    return f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', {names}"


class DeltaPeer:
    streaming = ", 'mode' = 'streaming', 'updateCheckIntervalMillis' = '20'"
    from_start = ", 'startingVersion' = '0'"
    version_option, skips_deletes, skips_updates = "versionAsOf", "ignoreDeletes", "skipChangeCommits"

    def __init__(self, place, partitions=(), group_rows=1 << 20):
        self.place, self.options, self.library = place, delta_options(place), wheel("deltalake")
        properties = self.library.WriterProperties(max_row_group_size=group_rows, compression="SNAPPY")
        self.writing = {"partition_by": list(partitions) or None, "writer_properties": properties}

    @property
    def table(self):
        return self.library.DeltaTable(self.place)

    def append(self, rows):
        """Adds missing columns. Returns the new version."""
        self.library.write_deltalake(self.place, pa.table(rows), mode="append", schema_mode="merge", **self.writing)
        return self.table.version()

    def overwrite(self, rows):
        self.library.write_deltalake(self.place, pa.table(rows), mode="overwrite", **self.writing)

    def read(self):
        return self.table.to_pyarrow_dataset().to_table()

    def time_ms(self, version):
        return (self.place / f"_delta_log/{version:020}.json").stat().st_mtime_ns // 10**6


class IcebergPeer:
    """Also acts as the table's catalog, since PyIceberg has no Hadoop catalog."""

    streaming = ", 'streaming' = 'true', 'monitor-interval' = '20ms'"
    from_start = ", 'starting-strategy' = 'INCREMENTAL_FROM_EARLIEST_SNAPSHOT'"
    version_option, skips_deletes, skips_updates = "snapshot-id", "streaming-skip-delete-snapshots", "streaming-skip-overwrite-snapshots"

    def __init__(self, place, partitions=(), group_rows=1 << 20):
        self.place, self.options, self.library = place, iceberg_options(place), wheel("pyiceberg.table")
        self.partitions, self.properties = partitions, {"write.parquet.row-group-limit": str(group_rows)}
        self.table, self.versions = None, 0

    def store(self, metadata):
        self.versions += 1
        for name, text in {f"v{self.versions}.metadata.json": metadata.model_dump_json(), "version-hint.text": str(self.versions)}.items():
            (self.place / "new").write_text(text)
            (self.place / "new").rename(self.place / "metadata" / name)
        return f"{self.place}/metadata/v{self.versions}.metadata.json"

    def commit_table(self, table, _requirements, updates):
        metadata = self.library.update.update_table_metadata(table.metadata, updates)
        return self.library.CommitTableResponse(metadata=metadata, metadata_location=self.store(metadata))

    def load_table(self, _name):
        return self.table

    def _delete_old_metadata(self, *_):
        pass

    def supports_server_side_planning(self):
        return False

    def create(self, columns):
        (self.place / "metadata").mkdir(parents=True)
        schema = wheel("pyiceberg.catalog").Catalog._convert_schema_if_needed(columns)
        layout = wheel("pyiceberg.partitioning").PartitionSpec(), self.library.sorting.UNSORTED_SORT_ORDER
        metadata = self.library.metadata.new_table_metadata(schema, *layout, str(self.place), self.properties)
        self.table = self.library.Table(("db", "t"), metadata, self.store(metadata), wheel("pyiceberg.io.pyarrow").PyArrowFileIO(), self)
        for column in self.partitions:
            self.table.update_spec().add_identity(column).commit()

    def append(self, rows):
        rows = pa.table(rows)
        if self.table is None:
            self.create(rows.schema)
        elif set(rows.column_names) - set(self.table.schema().column_names):
            self.table.update_schema().union_by_name(rows.schema).commit()
        self.table.append(rows)
        return self.table.current_snapshot().snapshot_id

    def overwrite(self, rows):
        self.table.overwrite(pa.table(rows))

    def read(self):
        return self.table.scan().to_arrow()

    def time_ms(self, version):
        return self.table.snapshot_by_id(version).timestamp_ms


def ids_among(rows):
    return sorted(int(row[3:-1]) for row in rows)


def rows_after(changes, keyed=False):
    """Applies printed changes. Each retraction must find its row, and if `keyed`, the first column must be unique at all times."""
    rows, keys = Counter(), Counter()
    for change in changes:
        row, key, sign = "+I" + change[2:], change[2:].partition(",")[0], int(change[0] + "1")
        rows[row] += sign
        keys[key] += sign
        assert rows[row] >= 0, f"{change} retracts no row"
        assert not keyed or keys[key] <= 1, f"{change} repeats a key"
    return sorted(rows.elements())


class LakeReadingTest(ParquetTest):
    """Subclasses set `options`, those of the table at `place`."""

    def setUp(self):
        super().setUp()
        self.place = self.folder.resolve() / "lake/db/t"

    def table(self, columns="id BIGINT", more=""):
        return f"CREATE TABLE t ({columns}) WITH ({self.options}{more});"

    def ids(self, more="", query="SELECT id FROM t;"):
        return ids_among(self.rows(self.table(more=more) + query))

    def copied(self, columns, more=""):
        """Returns all rows as an Arrow table."""
        types = "'parquet.write.int64.timestamp' = 'true', 'parquet.timestamp.time.unit' = 'micros'"
        sink = f"CREATE TABLE copied ({columns}) WITH ('connector' = 'filesystem', 'path' = 'copied', 'format' = 'parquet', {types});"
        self.sql(self.table(columns, more) + sink + "INSERT OVERWRITE copied SELECT * FROM t;")
        return pq.read_table(self.folder / "copied")

    def assert_changelog_adds_up(self, columns, peer):
        """Compares all changes since the first commit with the current rows. The first column must be unique."""
        wanted = sorted(self.rows(self.table(columns) + "SELECT * FROM t;"))
        job = self.follow(self.table(columns, peer.streaming + peer.from_start + CHANGELOG) + "SELECT * FROM t;")
        self.wait_for(job, lambda: rows_after(rows_printed_by(job), keyed=True) == wanted, "all changes")
        self.kill(job)

    def files_opened_and_pruned(self, script):
        summary = self.weir("sql", "--parallelism", "3", stdin=script)
        return tuple(int(re.search(rf"{name}\D+(\d+)", summary)[1]) for name in ("files_opened", "files_pruned"))

    def assert_pruning_keeps_rows(self, columns, constants, count):
        """Compares random conditions in WHERE with the same ones in the select list. `constants` has literals for each expression."""

        def condition(depth):
            if depth > 0 and self.chance.random() < 0.6:
                return f"{self.chance.choice(['', '', 'NOT '])}({condition(depth - 1)} {self.chance.choice(['AND', 'OR'])} {condition(0)})"
            value = self.chance.choice(list(constants))
            a, b = self.chance.choices(constants[value], k=2)
            tests = [f"{operator} {a}" for operator in ("=", "=", "<>", "<", "<=", ">", ">=", "IS DISTINCT FROM")]
            tests += [f"IN ({a}, {b})", f"NOT IN ({a}, {b})", f"BETWEEN {a} AND {b}", "IS NULL", "IS NOT NULL"]
            return f"({value} {self.chance.choice(tests)})"

        conditions = [condition(self.chance.randrange(3)) for _ in range(count)]
        unpruned = [row[3:-1].split(", ") for row in self.rows(self.table(columns) + f"SELECT id, {', '.join(conditions)} FROM t;")]
        pruned = self.rows(self.table(columns) + "".join(f"SELECT {n}, id FROM t WHERE {text};" for n, text in enumerate(conditions)))
        self.assertTrue(pruned)
        for n, text in enumerate(conditions):
            wanted = [f"+I[{n}, {row[0]}]" for row in unpruned if row[n + 1] == "true"]
            self.assertCountEqual([row for row in pruned if row.startswith(f"+I[{n},")], wanted, text)
