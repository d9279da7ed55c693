"""Prints results in Flink's table format."""

import datetime
import math
import unicodedata
from collections.abc import Iterable, Sequence
from typing import Any

from weir._flink.common.java_values import double_text, printed_float
from weir.column_types import ColumnType

NULL = "<NULL>"
_WIDTHS = {"TINYINT": 4, "SMALLINT": 6, "INT": 11, "BIGINT": 20, "BOOLEAN": 5, "DATE": 10}


def _fraction(microseconds: int, precision: int) -> str:
    return f".{microseconds:06}000"[: precision + 1] if precision else ""


def text_of(value: Any, type_: ColumnType, zone: datetime.tzinfo) -> str:
    if value is None:
        return NULL
    match type_.kind:
        case "BOOLEAN":
            return str(value).upper()
        case "FLOAT" | "DOUBLE":
            return double_text(printed_float(value) if type_.kind == "FLOAT" else value)
        case "DECIMAL":
            return f"{value:f}"
        case "BYTES":
            return f"x'{value.hex()}'"
        case "TIME":
            return f"{value:%H:%M:%S}" + _fraction(value.microsecond, type_.precision)
        case "TIMESTAMP" | "TIMESTAMP_LTZ":
            local = value.astimezone(zone).replace(tzinfo=None) if value.tzinfo else value
            return str(local.replace(microsecond=0)) + _fraction(local.microsecond, type_.precision)
        case "INTERVAL":
            length = abs(value)
            return (
                f"{'-' if value.days < 0 else '+'}{length.days} {datetime.datetime.min + length:%H:%M:%S}.{length.microseconds // 1000:03}"
            )
        case "INT" if type_.sql.startswith("INTERVAL"):
            return f"{'-' if value < 0 else '+'}{abs(value) // 12}-{abs(value) % 12:02}"
        case "ARRAY":
            return f"[{', '.join(_nested(each, type_.element, zone) for each in value)}]"
        case "MAP":
            keys, items = type_.element.fields.values()
            return "{" + ", ".join(f"{_nested(key, keys, zone)}={_nested(item, items, zone)}" for key, item in value.items()) + "}"
        case "ROW":
            return f"({', '.join(_nested(value[name], each, zone) for name, each in type_.fields.items())})"
    return str(value)


def _nested(value: Any, type_: ColumnType, zone: datetime.tzinfo) -> str:
    return "NULL" if value is None else text_of(value, type_, zone)


def column_width(name: str, type_: ColumnType, most: int) -> int:
    """A query's rows are printed as they arrive, so the widths depend only on the types."""
    width = most if type_.sql.startswith("INTERVAL") else _WIDTHS.get(type_.kind, most)
    if type_.kind == "DECIMAL":
        width = type_.precision + 2
    elif type_.kind == "TIME":
        width = 9 + type_.precision if type_.precision else 8
    elif type_.kind.startswith("TIMESTAMP"):
        width = 20 + 3 * math.ceil(type_.precision / 3) if type_.precision else 19
    return max(width, len(NULL), len(name))


def _width_of(text: str) -> int:
    return len(text) if text.isascii() else sum(2 if unicodedata.east_asian_width(each) in "WF" else 1 for each in text)


def _cell(text: str, width: int) -> str:
    if _width_of(text) > width:
        text = text[: width - 3]
        while _width_of(text) > width - 3:
            text = text[:-1]
        text += "..."
    return " " * (width - _width_of(text)) + text


def print_table(heading: Sequence[str], rows: Iterable[Sequence[str]], widths: Sequence[int] | None = None) -> None:
    """Without `widths`, they fit the rows."""
    if widths is None:
        rows = list(rows)
        widths = [max(map(_width_of, column)) for column in zip(heading, *rows, strict=True)]
    rule = "+" + "+".join("-" * (width + 2) for width in widths) + "+"
    count = 0
    for count, row in enumerate(rows, 1):
        lines = [f"| {' | '.join(map(_cell, each, widths))} |" for each in ((heading, row) if count == 1 else (row,))]
        print(f"{rule}\n{lines[0]}\n{rule}\n{lines[1]}" if count == 1 else lines[0], flush=True)
    print(f"{rule}\n{count} row{'s' * (count > 1)} in set" if count else "Empty set", flush=True)
