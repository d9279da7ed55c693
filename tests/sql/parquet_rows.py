"""Seeded rows of all types, and the base of the tests that copy them from Parquet files."""

import re
import subprocess
from datetime import UTC, date, datetime, time, timedelta
from decimal import Decimal
from pathlib import Path

from effort import effort
from harness import WEIR, printed_by
from run import SECONDS
from servers import ScriptTest, require
from wheels import wheel

require("parquet")
pa, pq = wheel("pyarrow"), wheel("pyarrow.parquet")

TYPES = {
    "BOOLEAN": pa.bool_(),
    "TINYINT": pa.int8(),
    "SMALLINT": pa.int16(),
    "BIGINT": pa.int64(),
    "FLOAT": pa.float32(),
    "DOUBLE": pa.float64(),
    "DECIMAL(7, 2)": pa.decimal128(7, 2),
    "DECIMAL(38, 9)": pa.decimal128(38, 9),
    "STRING": pa.string(),
    "BYTES": pa.binary(),
    "DATE": pa.date32(),
    "TIME(3)": pa.time32("ms"),
    "TIMESTAMP(3)": pa.timestamp("ms"),
    "TIMESTAMP(9)": pa.timestamp("us"),
    "TIMESTAMP_LTZ(6)": pa.timestamp("us", "UTC"),
    "ARRAY<ARRAY<INT>>": pa.list_(pa.list_(pa.int32())),
    "MAP<STRING, ROW<a INT>>": pa.map_(pa.string(), pa.struct({"a": pa.int32()})),
    "ROW<a STRING, b ARRAY<DATE>>": pa.struct({"a": pa.string(), "b": pa.list_(pa.date32())}),
}


def value_of(chance, kind):
    if chance.random() < 0.15:
        return None
    moment = datetime.min + timedelta(microseconds=chance.randrange(315 * 10**15))  # up to the year 9982
    makers = {
        "bool": lambda: chance.random() < 0.5,
        "int": lambda: chance.getrandbits(kind.bit_width) - 2 ** (kind.bit_width - 1),
        "float": chance.random,
        "double": chance.random,
        "decimal": lambda: Decimal(f"{chance.randrange(1 - 10**kind.precision, 10**kind.precision)}e-{kind.scale}"),
        "string": lambda: "".join(chance.choices("ab é漢\n", k=chance.randrange(30))),
        "binary": lambda: chance.randbytes(chance.randrange(5)),
        "date": moment.date,
        "time": lambda: time(moment.hour, moment.minute, moment.second, 7000),
        "timestamp": lambda: moment,
        "list": lambda: [value_of(chance, kind.value_type) for _ in range(chance.randrange(4))],
        "map": lambda: [(key, value_of(chance, kind.item_type)) for key in "abc"[: chance.randrange(4)]],
        "struct": lambda: {field.name: value_of(chance, field.type) for field in kind},
    }
    return makers[re.match("[a-z]+", str(kind))[0]]()


def files(name, columns, more="", parts=""):
    return f"CREATE TABLE {name} ({columns}) {parts} WITH ('connector' = 'filesystem', 'path' = '{name}', 'format' = 'parquet'{more});"


class ParquetTest(ScriptTest):
    def write(self, name, columns, **options):
        (self.folder / name).parent.mkdir(exist_ok=True)
        pq.write_table(pa.table(columns), self.folder / name, **options)

    def fails(self, script, message):
        self.assertIn(message, self.sql(script, status=1))

    def write_all_types(self, count, without=()):
        """Writes the table `given`. Returns its rows, and its columns in SQL."""
        names = {f"c{number}": kind for number, kind in enumerate(TYPES) if kind not in without}
        values = {name: pa.array([value_of(self.chance, TYPES[kind]) for _ in range(count)], TYPES[kind]) for name, kind in names.items()}
        given = pa.table({"id": range(count), **values})
        self.write("given/all", given, row_group_size=count * 9 // 10)
        return given, ", ".join(["id BIGINT NOT NULL", *(f"{name} {kind}" for name, kind in names.items())])

    def assert_same(self, found, wanted):
        found = found.select(wanted.column_names).cast(wanted.schema).sort_by("id")
        for name in wanted.column_names:
            self.assertEqual(found[name].combine_chunks().diff(wanted[name].combine_chunks()).strip()[:300], "", name)

    def copy_through_kills(self, sink, progress):
        """Copies to the table `copied` (id BIGINT, k INT), and kills the job repeatedly. Returns the ids."""
        ids = range(30_000)
        for number in range(3):
            self.write(f"given/{number}", {"id": ids[number::3]}, row_group_size=70 * 10**number)
        script = files("given", "id BIGINT") + sink + "INSERT INTO copied SELECT id, CAST(MOD(id, 2) AS INT) FROM given;"
        for kill in range(effort(5, 10)):
            least = progress() + self.chance.randint(1, 10)
            job = self.run_on("SET 'weir.source.rows-per-second' = '200';" + script, self.chance.randint(1, 3), *["--resume"][:kill])
            self.wait_for(job, lambda least=least: progress() >= least, "more files")
            self.kill(job)
        job = self.run_on(script, 2, "--resume")
        self.assertEqual(job.wait(SECONDS), 0, printed_by(job))
        return list(ids)

    def copy_records(self):
        """Runs parquet_copy.cpp into the folder `out`. Returns the rows that it was given."""
        place = pa.struct({"x": pa.float32(), "name": pa.string()})
        given = pa.table(
            {
                "id": [-1, 2],
                "paid": [True, False],
                "size": ["Large", "Small"],
                "price": [Decimal("-123456789012345678.90"), Decimal("0.01")],
                "at": [datetime(1969, 1, 2, 3, 4, 5, 6000, UTC), datetime(2030, 1, 1, tzinfo=UTC)],
                "day": [date.min, date.max],
                "seal": [b"\xff\0", b""],
                "route": pa.array([[{"x": 1.5, "name": "Oslo"}, None, {"x": 0, "name": None}], []], pa.list_(place)),
                "counts": pa.array([[], [("a", 1), ("b", 2)]], pa.map_(pa.string(), pa.int64())),
                "window": [[date(2024, 2, 29), date(2024, 3, 1)], [date.min, date.max]],
            }
        )
        self.write("given", given.append_column("unread", [[1, 2]]))
        words = [Path(WEIR).with_name("parquet_copy"), "--input", "given", "--output", "out"]
        done = subprocess.run(words, cwd=self.folder, capture_output=True, timeout=SECONDS, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return given
