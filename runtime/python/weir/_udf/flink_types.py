"""PyFlink's DataTypes, and the conversion of any declared type to SQL."""

from collections.abc import Callable, Iterable
from typing import Any

from weir.column_types import type_of

_SQL_NAMES = {
    "LocalZonedTimestamp": "TIMESTAMP_LTZ",
    "DayTimeInterval": "INTERVAL SECOND",
    "YearMonthInterval": "INTERVAL MONTH",
    "ListView": "ARRAY",
    "MapView": "MAP",
}


class DataType(str):
    """A type as its text in SQL. Results of Python functions are always nullable."""

    def not_null(self) -> "DataType":
        return self

    nullable = not_null

    def bridged_to(self, conversion_cls: object) -> "DataType":
        return self


def row_of(fields: Iterable[tuple[str, Any]]) -> DataType:
    return DataType("ROW<" + ", ".join(f"`{name.replace('`', '``')}` {sql_of(type_)}" for name, type_ in fields) + ">")


def _spelled(name: str, parameters: dict[str, Any]) -> DataType:
    types = [sql_of(value) for key, value in parameters.items() if key.endswith("_type")]
    numbers = [str(parameters[key]) for key in ("length", "precision", "scale") if key in parameters]
    return DataType(name + (f"<{', '.join(types)}>" if types else f"({', '.join(numbers)})" if numbers else ""))


def sql_of(type_: Any) -> str:
    """Takes SQL, a column type, or a type of the real PyFlink."""
    if isinstance(type_, str):
        return type_
    if type(type_).__module__ != "pyflink.table.types":
        return type_of(type_).sql
    name = type(type_).__name__.removesuffix("Type")
    if name == "Row":
        return row_of((field.name, field.data_type) for field in type_.fields)
    return _spelled(_SQL_NAMES.get(name, name.upper()), vars(type_))


def _factory(name: str, *parameters: str) -> Callable[..., DataType]:
    def make(*given: Any, **named: Any) -> DataType:
        values = dict(zip(parameters, given, strict=False)) | named  # `nullable` may follow
        return _spelled(name, {key: values[key] for key in parameters if key in values})

    return make


class DataTypes:
    NULL, BOOLEAN, STRING, BYTES, DATE = map(_factory, ("NULL", "BOOLEAN", "STRING", "BYTES", "DATE"))
    TINYINT, SMALLINT, INT, BIGINT, FLOAT, DOUBLE = map(_factory, ("TINYINT", "SMALLINT", "INT", "BIGINT", "FLOAT", "DOUBLE"))
    CHAR, VARCHAR, BINARY, VARBINARY = (_factory(name, "length") for name in ("CHAR", "VARCHAR", "BINARY", "VARBINARY"))
    TIME, TIMESTAMP, TIMESTAMP_LTZ = (_factory(name, "precision") for name in ("TIME", "TIMESTAMP", "TIMESTAMP_LTZ"))
    TIMESTAMP_WITH_LOCAL_TIME_ZONE = TIMESTAMP_LTZ
    DECIMAL = _factory("DECIMAL", "precision", "scale")
    ARRAY = LIST_VIEW = _factory("ARRAY", "element_type")
    MAP = MAP_VIEW = _factory("MAP", "key_type", "value_type")
    MULTISET = _factory("MULTISET", "element_type")
    SECOND = MINUTE = HOUR = DAY = _factory("INTERVAL SECOND")
    MONTH = YEAR = _factory("INTERVAL MONTH")

    @staticmethod
    def INTERVAL(upper_resolution: DataType, lower_resolution: DataType | None = None) -> DataType:
        return upper_resolution

    @staticmethod
    def FIELD(name: str, data_type: DataType, description: str | None = None) -> tuple[str, DataType]:
        return name, data_type

    @staticmethod
    def ROW(row_fields: Iterable[tuple[str, DataType]] = (), nullable: bool = True) -> DataType:
        return row_of(row_fields)
