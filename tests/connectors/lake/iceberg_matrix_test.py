#!/usr/bin/env python3
"""Combinations of tests/sql/matrix.py with an Iceberg table that is in use as the sink. The arguments are patterns of combinations."""

import re
import sys

import matrix
from lake_tables import FolderCatalog, iceberg, types
from matrix_sinks import SINKS, KeyedSink, value_of
from parquet_rows import pa
from wheels import wheel

parquet = wheel("pyarrow.parquet")
DATA, POSITION_DELETES, EQUALITY_DELETES = range(3)
TYPES = {"INT": types.IntegerType, "BIGINT": types.LongType, "TIMESTAMP(3)": types.TimestampType, "TIMESTAMP_LTZ(3)": types.TimestamptzType}
COMBINATIONS = [
    *(f"files/debezium-json/primary/{query}/iceberg/3/memory" for query in ("copy", "inner-join", "anti-join", "top-n")),
    *(f"monitored-files/debezium-json/primary/{query}/iceberg/3/disk" for query in ("inner-join", "left-join", "group-by")),
    "monitored-files/debezium-json/none/other-key/iceberg/1/memory",
]


def type_of(kind):
    return types.DecimalType(*map(int, re.findall(r"\d+", kind))) if kind.startswith("DECIMAL") else TYPES.get(kind, types.StringType)()


class IcebergTable(KeyedSink):
    """PyIceberg creates and fills the table. Its snapshots are the audit. An upsert replaces a whole row, so all columns are declared."""

    def create(self):
        self.place, self.files = self.folder / "lake/shop" / self.name, {}
        fields = [types.NestedField(n, name, type_of(kind), name in self.key) for n, (name, kind) in enumerate(self.columns.items(), 1)]
        schema = iceberg.Schema(*fields, identifier_field_ids=[field.field_id for field in fields if field.required])
        metadata = iceberg.metadata.new_table_metadata(schema, iceberg.PartitionSpec(), iceberg.SortOrder(), self.place.as_uri(), {})
        FolderCatalog(self.place).store(metadata, 1)

    def open(self):
        table = iceberg.StaticTable.from_metadata(str(self.place))
        return iceberg.Table(("shop", self.name), table.metadata, table.metadata_location, table.io, FolderCatalog(self.place))

    def add_rows(self, rows):
        table = self.open()
        typed = [{name: value_of(self.columns[name], value) for name, value in row.items()} for row in rows]
        table.append(pa.Table.from_pylist(typed, table.schema().as_arrow()))

    def options(self):
        return f"'connector' = 'iceberg', 'catalog-type' = 'hadoop', 'warehouse' = '{self.folder}/lake', 'catalog-database' = 'shop'"

    def rows_at(self, table, snapshot):
        """PyIceberg does not apply equality deletes."""
        by_content = [], [], []
        for entry in (entry for manifest in snapshot.manifests(table.io) for entry in manifest.fetch_manifest_entry(table.io)):
            path = entry.data_file.file_path
            if path not in self.files:
                self.files[path] = parquet.ParquetFile(re.sub("^file:", "", path)).read().to_pylist()
            by_content[entry.data_file.content].extend((entry.sequence_number, (path, n), row) for n, row in enumerate(self.files[path]))
        positions = {(row["file_path"], row["pos"]) for _, _, row in by_content[POSITION_DELETES]}
        deleted_at = {self.key_of(row): sequence for sequence, _, row in sorted(by_content[EQUALITY_DELETES])}
        return [row for sequence, at, row in by_content[DATA] if at not in positions and sequence >= deleted_at.get(self.key_of(row), 0)]

    def changes(self, printed):
        table = self.open()
        return [(row, 1) for row in self.rows_at(table, table.current_snapshot())]

    def deleted_keys(self):
        table, seen, deleted = self.open(), set(self.occupied), set()
        for snapshot in table.snapshots():
            keys = set(map(self.key_of, self.rows_at(table, snapshot)))
            deleted |= seen - keys
            seen |= keys
        return deleted


SINKS["iceberg"] = IcebergTable
sys.exit(matrix.run(matrix.combinations(*sys.argv[1:] or COMBINATIONS)))
