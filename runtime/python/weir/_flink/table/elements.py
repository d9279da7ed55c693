"""Tables of rows that the program has in memory."""

import datetime
import decimal
import functools
from collections.abc import Iterable, Sequence
from typing import Any

from weir._flink.common.memory_table import MemoryTable
from weir._flink.common.time import Instant
from weir._flink.table import types
from weir._flink.table.session import Session, hidden_name
from weir._flink.table.types import DataType, DataTypes, RowField, RowType
from weir._sql import quoting
from weir._sql.script import code_of
from weir._udf.flink_values import Row

_INFERRED = {
    type(None): DataTypes.NULL(),
    bool: DataTypes.BOOLEAN(),
    int: DataTypes.BIGINT(),
    float: DataTypes.DOUBLE(),
    str: DataTypes.STRING(),
    bytearray: DataTypes.BYTES(),
    decimal.Decimal: DataTypes.DECIMAL(38, 18),
    datetime.date: DataTypes.DATE(),
    datetime.time: DataTypes.TIME(),
    datetime.datetime: DataTypes.TIMESTAMP_LTZ(),
}


def _named_values(row: Any, names: Sequence[str] = ()) -> dict[str, Any]:
    if isinstance(row, Row | tuple | list):
        own = list(getattr(row, "_fields", None) or names)
        return dict(zip([*own, *(f"_{number + 1}" for number in range(len(own), len(row)))], row, strict=False))
    if not isinstance(row, dict) and not hasattr(row, "__dict__"):
        raise TypeError(f"cannot infer the type of {row!r}; pass a schema")
    return dict(sorted((row if isinstance(row, dict) else vars(row)).items()))


def _row_type(row: Any, names: Sequence[str] = ()) -> RowType:
    return RowType([RowField(name, _type_of(value)) for name, value in _named_values(row, names).items()])


def _type_of(value: Any) -> DataType:
    if type(value) in _INFERRED:
        return _INFERRED[type(value)]  # type: ignore[no-any-return]
    if not isinstance(value, list | dict):
        return _row_type(value)
    parts = (value,) if isinstance(value, list) else (value.keys(), value.values())
    found = [functools.reduce(_common_type, map(_type_of, each), DataTypes.NULL()) for each in parts]
    return DataTypes.ARRAY(*found) if isinstance(value, list) else DataTypes.MAP(found[0].not_null(), found[1])  # type: ignore[no-any-return]


def _common_type(one: Any, other: Any) -> Any:
    if isinstance(one, types.NullType) or isinstance(other, types.NullType):
        return other if isinstance(one, types.NullType) else one
    if type(one) is not type(other):
        raise TypeError(f"a column has values of the types {one.sql} and {other.sql}; pass a schema")
    if isinstance(one, RowType):
        fields = {each.name: each.data_type for each in one}
        fields |= {each.name: _common_type(fields.get(each.name, each.data_type), each.data_type) for each in other}
        return RowType([RowField(*each) for each in fields.items()])
    is_nested = isinstance(one, types.ArrayType | types.MapType)
    return type(one)(*map(_common_type, one._values(), other._values())) if is_nested else one


def _has_null_type(type_: Any) -> bool:
    parts = type_.field_types() if isinstance(type_, RowType) else [each for each in type_._values() if isinstance(each, DataType)]
    return isinstance(type_, types.NullType) or any(map(_has_null_type, parts))


def _stored(value: Any, type_: Any) -> Any:
    """Copies a value into the form that the engine's columns take."""
    if value is None:
        if not type_._nullable:
            raise ValueError(f"a value of the type {type_.sql} is None")
        return None
    if isinstance(type_, RowType):
        is_positional = isinstance(value, tuple | list) or (isinstance(value, Row) and set(value._fields) != set(type_.names))
        values = list(value) if is_positional else list(map(_named_values(value).get, type_.names))
        if len(values) != len(type_):
            raise ValueError(f"{value!r} does not have the {len(type_)} fields of its type")
        return tuple(map(_stored, values, type_.field_types()))
    if isinstance(type_, types.ArrayType):
        return [_stored(each, type_.element_type) for each in value]
    if isinstance(type_, types.MapType):
        return {_stored(key, type_.key_type): _stored(each, type_.value_type) for key, each in value.items()}
    if isinstance(value, Instant):
        return datetime.datetime.fromtimestamp(value.seconds, datetime.UTC).replace(microsecond=value.nanos // 1000)
    if isinstance(value, datetime.datetime) and isinstance(type_, types.LocalZonedTimestampType):
        return value.astimezone(datetime.UTC)
    return bytes(value) if isinstance(value, bytearray) else value


def _source(session: Session, type_: RowType, data: Any) -> str:
    code, name = code_of(data), quoting.name(hidden_name("rows"))
    session.add([code])
    columns = ", ".join(f"{quoting.name(each.name)} {each.data_type.sql}" for each in type_)
    session.define(f"CREATE TEMPORARY TABLE {name} ({columns}) WITH ('connector' = 'python', 'code' = '{code.name}')")
    return f"SELECT * FROM {quoting.name(session.catalog)}.{quoting.name(session.database)}.{name}"


def query_of_elements(session: Session, elements: Iterable[Any], schema: Any) -> str:
    rows = list(elements)
    if isinstance(schema, DataType) and not isinstance(schema, RowType):
        schema, rows = RowType().add("value", schema), [(each,) for each in rows]
    elif not isinstance(schema, RowType):
        if not rows:
            raise ValueError("cannot infer the schema of no elements; pass a schema")
        names = list(schema or ())
        schema = functools.reduce(_common_type, (_row_type(row, names) for row in rows))
        if _has_null_type(schema):
            raise ValueError("cannot infer the type of a column that has only None; pass a schema")
    columns = zip(*(_stored(row, schema) for row in rows), strict=True) if rows else [()] * len(schema)
    return _source(session, schema, MemoryTable(dict(zip(schema.names, columns, strict=True))))


def query_of_frame(session: Session, frame: Any, schema: Any, zone: datetime.tzinfo) -> str:
    """`schema` is a row type, or a list of names or of types."""
    import pyarrow as pa

    from weir._data import arrow

    data = pa.Table.from_pandas(frame, preserve_index=False)
    if not isinstance(schema, RowType):
        has_types = bool(schema) and isinstance(schema[0], DataType)
        inferred = (_type_of_array(field.name, field.type) for field in data.schema)
        names = schema if schema and not has_types else data.column_names
        schema = RowType(list(map(RowField, names, schema if has_types else inferred)))
    described = session.describe(f"SELECT CAST(NULL AS {schema.nullable().sql}) AS `v`").columns["v"].fields
    arrays = {}
    for (name, type_), column in zip(described.items(), data.columns, strict=True):
        is_naive = type_.kind == "TIMESTAMP_LTZ" and pa.types.is_timestamp(column.type) and not column.type.tz
        if getattr(column.type, "unit", "") == "ns" and type_.precision > 6:
            column = column.cast(pa.timestamp("us", column.type.tz))  # raises rather than drops nanoseconds
        arrays[name] = arrow.array_of(column.to_pandas().dt.tz_localize(zone) if is_naive else column, type_)
    return _source(session, schema, pa.table(arrays))


def _type_of_array(name: str, given: Any) -> DataType:
    from weir._data import arrow

    precision = {"s": 0, "ms": 3, "ns": 9}.get(getattr(given, "unit", ""), 6)
    return types.parse(arrow.column_type(name, given).sql.replace("TIMESTAMP(6)", f"TIMESTAMP({precision})"))
