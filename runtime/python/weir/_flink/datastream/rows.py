"""Converts between the values of typed streams and those of SQL's columns."""

import dataclasses
import datetime
from collections.abc import Callable
from typing import Any

from weir._flink.api import unsupported
from weir._flink.common.coders import typed_row
from weir._flink.common.time import Instant
from weir._flink.common.typeinfo import ARRAYS, BYTES, TypeInformation, Types
from weir.column_types import Columns, ColumnType, Decimal, array_of, map_of, row_of

Converter = Callable[[Any], Any]
_EPOCH = datetime.datetime(1970, 1, 1, tzinfo=datetime.UTC)
_COLUMN_TYPES = {
    "String": ColumnType("STRING"),
    "Char": ColumnType("STRING"),
    "Boolean": ColumnType("BOOLEAN"),
    "Byte": ColumnType("TINYINT"),
    "Short": ColumnType("SMALLINT"),
    "Integer": ColumnType("INT"),
    "Long": ColumnType("BIGINT"),
    "Float": ColumnType("FLOAT"),
    "Double": ColumnType("DOUBLE"),
    "DateTypeInfo": ColumnType("DATE"),
    "TimeTypeInfo": ColumnType("TIME(0)"),
    "TimestampTypeInfo": ColumnType("TIMESTAMP(6)", 6),
    "Instant": ColumnType("TIMESTAMP_LTZ(6)", 6),
}
_STREAM_TYPES = {type_.kind: TypeInformation(kind) for kind, type_ in reversed(_COLUMN_TYPES.items())} | {"BYTES": BYTES}


def has_fields(type_: TypeInformation) -> bool:
    return type_.kind in ("RowTypeInfo", "TupleTypeInfo")


def column_type(type_: TypeInformation, precision: int | None = None) -> ColumnType:
    """Timestamps have Python's six digits. With `precision`, they have the digits of the column that they come from, or else that many."""
    if type_ == BYTES:
        return ColumnType("BYTES")
    if type_.kind == "BigDecimal":
        return Decimal(*type_.digits)
    if type_.kind == "TimeTypeInfo" and type_.fraction_digits:
        return ColumnType(f"TIME({type_.fraction_digits})", type_.fraction_digits)
    if type_.kind in ("TimestampTypeInfo", "Instant") and precision is not None:
        digits = precision if type_.fraction_digits is None else type_.fraction_digits
        return ColumnType(f"{_COLUMN_TYPES[type_.kind].kind}({digits})", digits)
    parts = [column_type(each, precision) for each in type_.parts]
    if has_fields(type_):
        return row_of(dict(zip(type_.get_field_names(), parts, strict=True)))
    if parts:
        return array_of(*parts) if type_.kind in ARRAYS else map_of(*parts)
    if type_.kind not in _COLUMN_TYPES:
        raise unsupported(f"the type {type_} in a table", "pass an output_type such as Types.ROW([...]) to the step before")
    return _COLUMN_TYPES[type_.kind]


def stream_type(type_: ColumnType) -> TypeInformation:
    if type_.kind == "ROW":
        return Types.ROW_NAMED(type_.fields, map(stream_type, type_.fields.values()))
    if type_.kind == "MAP":
        return Types.MAP(*map(stream_type, type_.element.fields.values()))
    if type_.kind == "ARRAY":
        return Types.OBJECT_ARRAY(stream_type(type_.element))
    if type_.kind == "DECIMAL":
        return TypeInformation("BigDecimal", digits=(type_.precision, type_.scale))
    if type_.kind not in _STREAM_TYPES:
        raise unsupported(f"the type {type_} in a DataStream", "cast the column to another type")
    return dataclasses.replace(_STREAM_TYPES[type_.kind], fraction_digits=type_.precision if type_.kind.startswith("TIME") else None)


def _nested(type_: TypeInformation, parts: list[Converter | None], fields: Converter) -> Converter | None:
    """None stands for a conversion that changes nothing."""
    if not has_fields(type_) and not any(parts):
        return None
    each = [part or (lambda value: value) for part in parts]

    def convert(value: Any) -> Any:
        if value is None:
            return None
        if has_fields(type_):
            values = value.values() if isinstance(value, dict) else value
            return fields([part(field) for part, field in zip(each, values, strict=True)] if any(parts) else list(values))
        return [*map(each[0], value)] if type_.kind in ARRAYS else {each[0](key): each[1](item) for key, item in value.items()}

    return convert


def to_column(type_: TypeInformation) -> Converter | None:
    if type_.kind == "Instant":
        return lambda value: value and _EPOCH + datetime.timedelta(seconds=value.seconds, microseconds=value.nanos // 1000)
    if type_.kind == "TimeTypeInfo":
        unit = 10 ** max(0, 6 - (type_.fraction_digits or 0))
        return lambda value: value and value.replace(microsecond=value.microsecond // unit * unit)
    names = type_.get_field_names()
    return _nested(type_, [to_column(each) for each in type_.parts], lambda values: dict(zip(names, values, strict=True)))


def from_column(type_: TypeInformation) -> Converter | None:
    if type_.kind == "Instant":
        return lambda value: value and Instant((value - _EPOCH) // datetime.timedelta(seconds=1), value.microsecond * 1000)
    names = type_.get_field_names()
    make: Converter = tuple if type_.kind == "TupleTypeInfo" else lambda values: typed_row(names, values)
    return _nested(type_, [from_column(each) for each in type_.parts], make)


def columns_for(type_: TypeInformation) -> tuple[Columns, Callable[[Any], list[Any]]]:
    """The columns of an element's fields, named by position, and the function that returns their values."""
    types = type_.parts if has_fields(type_) else (type_,)
    columns = {f"f{index}": column_type(each) for index, each in enumerate(types)}
    converters = [to_column(each) or (lambda value: value) for each in types]
    if has_fields(type_):
        return columns, lambda element: [convert(value) for convert, value in zip(converters, element, strict=True)]
    return columns, lambda element: [converters[0](element)]


def element_reader(type_: TypeInformation) -> Converter:
    """Takes the values of the columns as a stage reads them: a tuple, or the value of the only column."""
    convert = from_column(type_) or (lambda value: value)
    return (lambda value: convert((value,))) if has_fields(type_) and len(type_.parts) == 1 else convert
