"""The formats in which the matrix test sends its changelog. The encoders are independent of Weir's.

To add a format, add a class to FORMATS, and its name to the transports that can carry it.
"""

import csv
import io
import json
from datetime import datetime, timedelta
from decimal import Decimal

from matrix_changelog import COLUMNS
from servers import Registry
from wheels import wheel


def text_of(value):
    """As SQL's formats write a value that is not NULL."""
    if isinstance(value, datetime):
        return value.isoformat(" ", "milliseconds")
    return str(value).lower() if isinstance(value, bool) else str(value)


def millis_of(time):
    return (time - datetime(1970, 1, 1)) // timedelta(milliseconds=1)


class Format:
    """`metadata` has the type and the key of each metadata column that the format offers, and `metadata_of` their values."""

    name, has_changes, servers, metadata = "", False, (), {}

    def __init__(self, servers):
        pass

    def options(self, prefix=""):
        return f"'{prefix}format' = '{self.name}'"

    def metadata_of(self, change):
        return {}

    def encode(self, row):
        raise NotImplementedError

    def message(self, change):
        return self.encode({name: change.after[name] for name in COLUMNS})

    def file(self, changes):
        return b"".join(self.message(change) + b"\n" for change in changes)


class Json(Format):
    name = "json"

    def encode(self, row):
        return json.dumps(
            row, ensure_ascii=False, default=lambda value: float(value) if isinstance(value, Decimal) else text_of(value)
        ).encode()


class Debezium(Json):
    name, has_changes, metadata = "debezium-json", True, {"ingested": ("TIMESTAMP_LTZ(3)", "ingestion-timestamp")}

    def metadata_of(self, change):
        return {"ingested": change.time}

    def message(self, change):
        operation = "d" if not change.after else "u" if change.before else "r" if change.number < 10 else "c"
        return self.encode({"before": change.before, "after": change.after, "op": operation, "ts_ms": millis_of(change.time)})


class Csv(Format):
    name, NULL = "csv", "n/a"

    def options(self, prefix=""):
        return f"{super().options(prefix)}, '{prefix}csv.null-literal' = '{self.NULL}'"

    def encode(self, row):
        line = io.StringIO()
        csv.writer(line, lineterminator="").writerow(self.NULL if value is None else text_of(value) for value in row.values())
        return line.getvalue().encode()


class Avro(Format):
    name, servers = "avro-confluent", (Registry,)
    TYPES = {
        "STRING": "string",
        "INT": "int",
        "BOOLEAN": "boolean",
        "DECIMAL(7, 2)": {"type": "bytes", "logicalType": "decimal", "precision": 7, "scale": 2},
        "TIMESTAMP(3)": {"type": "long", "logicalType": "timestamp-millis"},
    }

    def __init__(self, servers):
        self.registry, self.headers = servers[Registry], {}

    def options(self, prefix=""):
        return f"{super().options(prefix)}, '{prefix}avro-confluent.url' = '{self.registry.url}'"

    def header(self, names):
        if names not in self.headers:
            schema = {"type": "record", "name": "Sale", "fields": [{"name": n, "type": ["null", self.TYPES[COLUMNS[n]]]} for n in names]}
            registered = self.registry.ask(f"/subjects/{'-'.join(names)}/versions", {"schema": json.dumps(schema)})
            self.headers[names] = b"\0" + registered["id"].to_bytes(4, "big")
        return self.headers[names]

    def binary(self, value):
        if isinstance(value, bool):
            return bytes([value])
        if isinstance(value, str | Decimal):
            data = value.encode() if isinstance(value, str) else int(value.scaleb(2)).to_bytes(4, "big", signed=True)
            return self.binary(len(data)) + data
        number = millis_of(value) if isinstance(value, datetime) else value
        zigzag, data = number << 1 ^ number >> 63, b""
        while zigzag > 0x7F:
            zigzag, data = zigzag >> 7, data + bytes([zigzag & 0x7F | 0x80])
        return data + bytes([zigzag])

    def encode(self, row):
        return self.header(tuple(row)) + b"".join(b"\0" if value is None else b"\2" + self.binary(value) for value in row.values())


class Parquet(Format):
    name = "parquet"

    def __init__(self, servers):
        self.arrow, self.parquet = wheel("pyarrow"), wheel("pyarrow.parquet")

    def file(self, changes):
        data = io.BytesIO()
        self.parquet.write_table(self.arrow.Table.from_pylist([change.after for change in changes]), data, row_group_size=32)
        return data.getvalue()


class Native(Format):
    """The transport has its own representation of changes, as a database does."""

    name, has_changes = "native", True


FORMATS = {kind.name: kind for kind in (Json, Debezium, Csv, Avro, Parquet, Native)}
