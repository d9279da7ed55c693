"""Column types. Wherever a type is expected, you can also use one of Python's own:

bool, int, float, str, bytes, date, time, datetime, timedelta, UUID (as a string), list[T], dict[K, V], and a dataclass, a NamedTuple, a
TypedDict or a pydantic model for a nested row. An Enum is stored as its value, and set[T] and tuple[T, ...] as lists.
Every column may contain None.
"""

import dataclasses
import datetime
import enum
import re
import types
import typing
import uuid
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from weir._sql import quoting
from weir._wire import Reader
from weir.errors import PipelineError

_SAME = {"VARCHAR": "STRING", "CHAR": "STRING", "VARBINARY": "BYTES", "BINARY": "BYTES", "MULTISET": "MAP", "NULL": "BOOLEAN"}


class ColumnType:
    """A type of Weir's SQL."""

    def __init__(self, sql: str, precision: int = 0, scale: int = 0, fields: "Columns | None" = None) -> None:
        self.sql, self.precision, self.scale, self.fields = sql, precision, scale, fields or {}
        word = re.split(r"[^A-Z_]", sql, maxsplit=1)[0]
        if word == "INTERVAL":
            word = "INTERVAL" if re.search("DAY|HOUR|MINUTE|SECOND", sql) else "INT"  # months are a number
        self.kind = _SAME.get(word, word)
        self.made_by: Any = None  # for a ROW: its dataclass or NamedTuple

    def __repr__(self) -> str:
        return self.sql

    def __or__(self, other: None) -> Any:
        """Allows the annotation `weir.Time | None`."""
        return typing.Optional[self]  # noqa: UP045

    def __get_pydantic_core_schema__(self, source: Any, handler: Any) -> Any:
        classes = {"TIMESTAMP": datetime.datetime, "TIMESTAMP_LTZ": datetime.datetime, "INT": int, "FLOAT": float}
        return handler(classes.get(self.kind, Any) if source is self else source)

    @property
    def element(self) -> "ColumnType":
        """The element type of an ARRAY. For a MAP, it is a row of key and value."""
        return next(iter(self.fields.values()))


Columns = dict[str, ColumnType]

if TYPE_CHECKING:  # so that these can annotate fields
    Time = datetime.datetime
    Instant = datetime.datetime
    Int32 = int
    Float32 = float
else:
    Time = ColumnType("TIMESTAMP(3)", 3)
    """A datetime in milliseconds, without a time zone. Weir interprets it as UTC, unless the job sets another time_zone."""
    Instant = ColumnType("TIMESTAMP_LTZ(3)", 3)
    """A datetime in milliseconds with the time zone UTC."""
    Int32 = ColumnType("INT")
    Float32 = ColumnType("FLOAT")


def Decimal(precision: int, scale: int) -> ColumnType:
    """The type of a decimal.Decimal with `precision` digits, of which `scale` follow the decimal point."""
    return ColumnType(f"DECIMAL({precision:d}, {scale:d})", precision, scale)


_PLAIN = {
    bool: ColumnType("BOOLEAN"),
    int: ColumnType("BIGINT"),
    float: ColumnType("DOUBLE"),
    str: ColumnType("STRING"),
    bytes: ColumnType("BYTES"),
    datetime.date: ColumnType("DATE"),
    datetime.time: ColumnType("TIME(3)", 3),
    datetime.datetime: ColumnType("TIMESTAMP(6)", 6),
    datetime.timedelta: ColumnType("INTERVAL DAY(6) TO SECOND(3)", 3),
    uuid.UUID: ColumnType("STRING"),
}


def row_of(fields: Columns, made_by: Any = None) -> ColumnType:
    row = ColumnType("ROW<" + ", ".join(f"{quoting.name(name)} {each.sql}" for name, each in fields.items()) + ">", fields=fields)
    row.made_by = made_by
    return row


def array_of(element: ColumnType) -> ColumnType:
    return ColumnType(f"ARRAY<{element.sql}>", fields={"element": element})


def map_of(key: ColumnType, value: ColumnType) -> ColumnType:
    return ColumnType(f"MAP<{key.sql}, {value.sql}>", fields={"element": row_of({"key": key, "value": value})})


def without_none(given: Any) -> Any:
    """Returns T for `T | None`."""
    parts = [part for part in typing.get_args(given) if part is not type(None)]
    return parts[0] if typing.get_origin(given) in (typing.Union, types.UnionType) and len(parts) == 1 else given


def is_alias(given: Any) -> bool:
    """True for the result of a `type` statement, which Python has from 3.12 on."""
    return type(given).__name__ == "TypeAliasType"


def _fields_of(class_: type) -> dict[str, Any]:
    if hasattr(class_, "model_fields"):  # pydantic
        return {name: field.rebuild_annotation() for name, field in class_.model_fields.items()}
    hints = typing.get_type_hints(class_, include_extras=True)
    return {name: hint for name, hint in hints.items() if typing.get_origin(hint) is not typing.ClassVar}


def type_of(given: Any) -> ColumnType:
    given = without_none(given)
    if isinstance(given, ColumnType):
        return given
    origin, parts = typing.get_origin(given), typing.get_args(given)
    if origin in (typing.Annotated, typing.Required, typing.NotRequired):
        return type_of(next((part for part in parts if isinstance(part, ColumnType)), parts[0]))
    if origin is typing.Literal:
        return type_of(type(parts[0]))
    if is_alias(given):
        return type_of(given.__value__)
    if isinstance(given, typing.NewType):
        return type_of(given.__supertype__)
    if isinstance(given, type) and issubclass(given, enum.Enum) and len(classes := {type(each.value) for each in given}) == 1:
        return type_of(classes.pop())
    if (origin in (list, set, frozenset, Sequence) and len(parts) == 1) or (origin is tuple and parts[1:] == (...,)):
        return array_of(type_of(parts[0]))
    if origin in (dict, Mapping) and len(parts) == 2:
        return map_of(type_of(parts[0]), type_of(parts[1]))
    if isinstance(given, type) and given in _PLAIN:
        return _PLAIN[given]
    if isinstance(given, type) and (fields := _fields_of(given)):
        return row_of(columns_of(fields), given if dataclasses.is_dataclass(given) or issubclass(given, tuple) else None)
    if isinstance(given, str) and "METADATA" in given.upper():
        raise PipelineError("declare a metadata column as in at=weir.Metadata('timestamp')")
    raise PipelineError(f"{given!r} is not a column type; see help(weir.column_types)")


def schema(class_: type) -> dict[str, Any]:
    """Returns the fields of a dataclass or a similar class as columns, as in `weir.Csv(path, **weir.schema(Reading))`."""
    if (type_ := type_of(class_)).kind != "ROW":
        raise PipelineError("weir.schema takes a dataclass, a NamedTuple, a TypedDict or a pydantic model")
    return dict(type_.fields)


def columns_of(given: Mapping[str, Any]) -> Columns:
    return {name: type_of(each) for name, each in given.items()}


def read_fields(message: Reader) -> list[tuple[str, ColumnType]]:
    count = message.number()
    return [
        (message.text(), ColumnType(message.text(), message.number(), message.number(), dict(read_fields(message)))) for _ in range(count)
    ]
