#!/usr/bin/env python3
"""Random tables that delta-rs and PyIceberg partition, evolve and delete from. Weir must read the rows that those libraries read, and
select the rows that Python selects."""

import operator
import shutil
import unittest
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from math import inf, isnan, nan
from unittest import mock

from effort import effort
from lake_writers import DeltaPeer, IcebergPeer, LakeReadingTest
from parquet_rows import pa
from wheels import wheel

ZONES = {"UTC": 0, "GMT+05:45": 345, "GMT-08:00": -480}  # in minutes
MICROS = [-(10**16), -86_400_000_001, -3_600_000_000, -1001, -1, 0, 999, 86_399_999_999, 17 * 10**14 + 1, 2 * 10**17]
TIMES = [datetime(1970, 1, 1) + timedelta(microseconds=micros) for micros in MICROS]
TEXTS = ["", " ", "a/b=c", "%2F+ #?", "..", "null", "it's", "a:b\\", "é漢", "\ufffd", "😀", "\U0010ffff" * 17]
TEXTS += ["z" * length + end for length in (15, 31, 63) for end in ("", "😀a", "\x7f\x7f")]
REALS = [-inf, -1.5, -0.0, 0.0, 0.1, 1e-40, 3e38, inf, nan]
LARGE = ["-99999999999999999999999999999.999999999", "-0.000000001", "0", "9007199.254740993", "12345678901234567890.123456789"]
NUMBERED, DATED = ["bucket[3]", "truncate[10]"], ["bucket[3]", "year", "month", "day"]
KINDS = {  # the Arrow type, values, and Iceberg's transforms other than identity
    "BOOLEAN": (pa.bool_(), [False, True], []),
    "INT": (pa.int32(), [8 - 2**31, -11, -10, -1, 0, 9, 2**31 - 1], NUMBERED),
    "BIGINT": (pa.int64(), [8 - 2**63, -(2**53) - 1, -1, 0, 2**31, 2**53 + 1, 2**63 - 1], NUMBERED),
    "FLOAT": (pa.float32(), REALS, []),
    "DOUBLE": (pa.float64(), [*REALS, 5e-200, 1.7976931348623157e200], []),
    "DECIMAL(7, 2)": (pa.decimal128(7, 2), [*map(Decimal, ["-9999.99", "-1.29", "-0.01", "0", "1.28", "99999.99"])], NUMBERED),
    "DECIMAL(20, 0)": (pa.decimal128(20, 0), [*map(Decimal, [-(10**19) - 1, -1, 2**53 + 1, 2**63, 10**20 - 1])], NUMBERED),
    "DECIMAL(38, 9)": (pa.decimal128(38, 9), [*map(Decimal, LARGE)], []),
    "STRING": (pa.string(), TEXTS, ["bucket[3]", "truncate[1]", "truncate[16]"]),
    "BYTES": (pa.binary(), [b"", b"\0", b"a", b"\x80", b"a" * 15 + b"\xff\xff", b"\xff" * 17], ["bucket[3]", "truncate[1]"]),
    "DATE": (pa.date32(), [date.min, date(1582, 10, 10), date(1969, 1, 1), date(1969, 12, 31), date(1970, 1, 1), date.max], DATED),
    "TIMESTAMP(6)": (pa.timestamp("us"), TIMES, [*DATED, "hour"]),
    "TIMESTAMP_LTZ(6)": (pa.timestamp("us", "UTC"), [time.replace(tzinfo=UTC) for time in TIMES], [*DATED, "hour"]),
}
COMPARISONS = {"=": operator.eq, "<>": operator.ne, "<": operator.lt, "<=": operator.le, ">": operator.gt, ">=": operator.ge}


def literal(value, kind, zone):
    if isinstance(value, bytes):
        return f"x'{value.hex()}'"
    if "LTZ" in kind:
        value = value.replace(tzinfo=None) + timedelta(minutes=ZONES[zone])
    text = f"{value:f}" if isinstance(value, Decimal) else str(value).replace("'", "''").replace("inf", "Infinity").replace("nan", "NaN")
    return f"CAST('{text}' AS {kind})"


class Differential:
    def values(self, kind, count):
        """Few distinct values, so that the bounds of a file are narrow."""
        arrow_type, values, _ = KINDS[kind]
        return pa.array(self.chance.choices(self.chance.sample([None, *values], self.chance.randint(1, 3)), k=count), arrow_type)

    def new_rows(self, first, count=6):
        columns = {name: self.values(kind, count) for name, kind in self.kinds.items()}
        nulls = pa.array([self.chance.random() < 0.2 for _ in range(count)])
        nested = pa.StructArray.from_arrays([self.values(self.nested_kind, count)], ["a"], mask=nulls)
        return pa.table({"id": range(first, first + count), "r": nested, **columns})

    def condition(self, rows, zone, depth):
        """Returns its text, and its value for each row: 0, 1, or 0.5 for UNKNOWN.

        Like Flink, Weir turns NOT (x < y) into x >= y, so with NaN neither holds, as if it were UNKNOWN.
        """
        if depth > 0:
            word, combine = self.chance.choice([("AND", min), ("OR", max)])
            (left, lefts), (right, rights) = self.condition(rows, zone, depth - 1), self.condition(rows, zone, 0)
            text, truths = f"({left} {word} {right})", [*map(combine, lefts, rights)]
        else:
            name, kind = self.chance.choice([*self.kinds.items(), ("r.a", self.nested_kind)])
            values = rows.flatten()[name].to_pylist()
            bound = self.chance.choice([*values, *self.values(kind, 9).to_pylist()])
            sign, compare = self.chance.choice([*COMPARISONS.items(), ("=", operator.eq)])
            text = f"({name} IS NULL)" if bound is None else f"({name} {sign} {literal(bound, kind, zone)})"
            truths = [value is None if bound is None else 0.5 if value is None else compare(value, bound) for value in values]
            if isinstance(bound, float) and sign not in ("=", "<>"):
                truths = [0.5 if isnan(bound) or isnan(value or 0) else truth for value, truth in zip(values, truths, strict=True)]
        return (f"(NOT {text})", [1 - truth for truth in truths]) if self.chance.random() < 0.2 else (text, truths)

    def write_table(self):
        self.place = self.folder.resolve() / self.chance.choice(["lake", "a lake+é"]) / "db/t"
        shutil.rmtree(self.place, ignore_errors=True)
        self.nested_kind, *kinds = self.chance.sample(list(KINDS), 4)
        self.kinds = dict(zip("abc", kinds, strict=True))
        self.create()
        self.options = self.peer.options
        for commit in range(5):
            if commit > 0 and self.chance.random() < 0.3:
                self.kinds[f"added{commit}"] = self.chance.choice(list(KINDS))
            self.peer.append(self.new_rows(6 * commit))
            if self.chance.random() < 0.5:
                first = self.chance.randrange(6 * commit + 6)
                self.peer.table.delete(f"id >= {first} AND id < {first + 3}")
            self.maintain()

    def check_table(self):
        rows, zone = self.peer.read().sort_by("id"), self.chance.choice(list(ZONES))
        columns = ", ".join([f"id BIGINT, r ROW<a {self.nested_kind}>", *map(" ".join, self.kinds.items())])
        found = self.copied(columns).select(rows.column_names).cast(rows.schema).sort_by("id")
        self.assertEqual([*map(repr, found.to_pylist())], [*map(repr, rows.to_pylist())], columns)

        conditions = [self.condition(rows, zone, self.chance.choice([0, 0, 1, 2])) for _ in range(30)]
        queries = "".join(f"SELECT {n}, id FROM t WHERE {text};" for n, (text, _) in enumerate(conditions))
        selected = self.rows(f"SET 'table.local-time-zone' = '{zone}';" + self.table(columns) + queries)
        for n, (text, truths) in enumerate(conditions):
            wanted = [f"+I[{n}, {number}]" for number, truth in zip(rows["id"].to_pylist(), truths, strict=True) if truth == 1]
            self.assertCountEqual([row for row in selected if row.startswith(f"+I[{n},")], wanted, f"{text} in {zone}")
        self.assert_changelog_adds_up(columns, self.peer)

    def test_random_tables(self):
        for number in range(effort(2, 40)):
            with self.subTest(table=number):
                self.write_table()
                self.check_table()


class Delta(Differential, LakeReadingTest):
    def create(self):
        names = [name for name, kind in self.kinds.items() if kind != "BYTES"]  # delta-rs escapes those again in each rewrite
        self.peer = DeltaPeer(self.place, self.chance.sample(names, self.chance.randrange(3)), group_rows=2)

    def maintain(self):
        action = self.chance.randrange(6)
        if action == 0:
            self.peer.table.optimize.compact()
        elif action == 1:
            self.peer.table.create_checkpoint()


class Iceberg(Differential, LakeReadingTest):
    def setUp(self):
        """PyIceberg's vectorized transforms need another package, so its scalar ones replace them."""
        super().setUp()
        transforms, arrow = wheel("pyiceberg.transforms"), wheel("pyiceberg.io.pyarrow")
        stored = wheel("pyiceberg.partitioning")._to_partition_representation

        def vectorized(transform, source):
            apply, result = transform.transform(source), arrow.schema_to_pyarrow(transform.result_type(source))
            result = pa.int32() if result == pa.date32() else result  # PyIceberg expects the number of a day
            return lambda values: pa.array([apply(stored(source, value)) for value in values.to_pylist()], result)

        for name in ("Bucket", "Truncate", "Year", "Month", "Day", "Hour"):
            self.enterContext(mock.patch.object(getattr(transforms, f"{name}Transform"), "pyarrow_transform", vectorized))

    def create(self):
        self.peer = IcebergPeer(self.place, group_rows=2)
        self.peer.properties["write.metadata.metrics.default"] = self.chance.choice(
            ["none", "counts", "truncate(2)", "truncate(16)", "full"]
        )
        self.peer.create(self.new_rows(0).schema)
        self.change_partitioning(self.chance.choice("abc"))

    def change_partitioning(self, name):
        table = self.peer.table
        if fields := table.spec().fields_by_source_id(table.schema().find_field(name).field_id):
            table.update_spec().remove_field(fields[0].name).commit()
        elif self.kinds[name] not in ("FLOAT", "DOUBLE"):  # PyIceberg loses the rows of a NaN partition
            transform = self.chance.choice(["identity", *KINDS[self.kinds[name]][2]])
            table.update_spec().add_field(name, transform, f"part{self.peer.versions}").commit()

    def maintain(self):
        name, action, types = self.chance.choice(list(self.kinds)), self.chance.randrange(4), wheel("pyiceberg.types")
        wider = {"INT": ("BIGINT", types.LongType()), "FLOAT": ("DOUBLE", types.DoubleType())}
        if action == 0:
            self.change_partitioning(name)
        elif action == 1:
            self.peer.table.update_schema().rename_column(name, name + "_").commit()
            self.kinds[name + "_"] = self.kinds.pop(name)
        elif self.kinds[name] in wider:
            self.kinds[name], stored = wider[self.kinds[name]]
            self.peer.table.update_schema().update_column(name, stored).commit()


if __name__ == "__main__":
    unittest.main()
