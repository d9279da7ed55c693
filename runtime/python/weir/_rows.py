"""Converts between columns and the rows that user functions take and return. Stored state refers to `_row` in this module."""

import collections
import copy
import datetime
import decimal
import functools
import itertools
import types
import warnings
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from weir._data.columns import Column, write_column
from weir._data.fields import fields_of
from weir._wire import InvalidResult, Part
from weir.column_types import Columns
from weir.functions import Row

_IMMUTABLE = frozenset({int, float, str, bytes, bool, type(None), datetime.datetime, datetime.date, datetime.time, decimal.Decimal})


@functools.cache
def _row_class(names: tuple[str, ...]) -> Any:
    indexes = {name: index for index, name in enumerate(names)}

    def item(self: Any, key: Any) -> Any:
        return tuple.__getitem__(self, indexes[key] if isinstance(key, str) else key)

    def contains(self: Any, key: Any) -> bool:
        if not isinstance(key, str):
            return tuple.__contains__(self, key)
        if key not in indexes and any(isinstance(value, str) and value == key for value in self):
            warnings.warn("`text in row` tests for a column name; write `text in tuple(row)` to test for a value", stacklevel=2)
        return key in indexes

    def replace(self: Any, /, **values: Any) -> Any:
        if unknown := values.keys() - indexes.keys():
            raise ValueError(f"the row has no column {min(unknown)!r}")
        return _row(names, tuple((self._asdict() | values).values()))

    base: Any = collections.namedtuple("Row", names, rename=True)  # type: ignore[misc]
    members = {
        "__slots__": (),
        "__getitem__": item,
        "__contains__": contains,
        "__reduce__": lambda self: (_row, (names, tuple(self))),
        "__repr__": lambda self: f"Row({', '.join(f'{name}={value!r}' for name, value in zip(names, self, strict=True))})",
        "_fields": names,
        "_replace": replace,
    }
    # namedtuple has renamed the columns that are not identifiers, or begin with an underscore.
    fields: tuple[str, ...] = base._fields
    renamed = {name: vars(base)[field] for name, field in zip(names, fields, strict=True) if name != field}
    attributes = {name: getter for name, getter in renamed.items() if not name.endswith("__") and name not in ("_asdict", "_make")}
    return type("Row", (base, Row), attributes | members)


def _row(names: tuple[str, ...], values: tuple[Any, ...]) -> Any:
    return _row_class(names)(*values)


def rows_of(columns: dict[str, Column], size: int) -> Iterator[Any]:
    values = zip(*(column.values() for column in columns.values()), strict=True) if columns else itertools.repeat((), size)
    return map(tuple.__new__, itertools.repeat(_row_class(tuple(columns))), values)


def defensive_copy(result: Any) -> Any:
    """Copies a mutable result, because results are converted at the end of the batch and the function may modify them before that."""
    kind = type(result)
    if kind in _IMMUTABLE or (kind is tuple and _IMMUTABLE.issuperset(map(type, result))):
        return result
    if kind is dict:
        return {key: each if type(each) in _IMMUTABLE else defensive_copy(each) for key, each in result.items()}
    if kind is list or kind is tuple:
        return kind([each if type(each) in _IMMUTABLE else defensive_copy(each) for each in result])
    if kind is types.CoroutineType:
        result.close()
        raise InvalidResult("the result is a coroutine; declare the function with `async def`, and await the call")
    return copy.deepcopy(result)


def is_one_result(given: Any) -> bool:
    """True if a function's return value is a single result, not an iterable of results."""
    return isinstance(given, str | bytes | Mapping) or not isinstance(given, Iterable) or hasattr(given, "model_dump")


def _values_of(result: Any, fields: Columns) -> Iterable[Any]:
    if hasattr(result, "iloc") and set(result.index) <= fields.keys():  # a Series of pandas
        result = result.to_dict()
    named = result if isinstance(result, dict) else fields_of(result)
    if len(fields) == 1:
        ((name, type_),) = fields.items()
        has_column = named is not None and named.keys() == {name} and (named is result or name not in type_.fields)
        if not has_column and (type_.fields or (named is None and not isinstance(result, tuple))):
            return (result,)
    result = result if named is None else named
    if isinstance(result, Mapping) and result.keys() <= fields.keys():
        return [result.get(name) for name in fields]
    if isinstance(result, tuple | list) and len(result) == len(fields):
        return result
    if result is None:
        return [None] * len(fields)
    raise InvalidResult(f"a result must have the columns {', '.join(fields)}, but is {result!r:.200}")


def columns_from(results: list[Any], fields: Columns) -> list[Any]:
    """Raises InvalidResult."""
    if not results:
        return [[] for _ in fields]
    kinds = set(map(type, results))
    if len(fields) == 1 and kinds <= {int, float, str, bool, type(None)}:
        return [results]
    if len(fields) == 1 or kinds != {tuple} or set(map(len, results)) != {len(fields)}:
        results = [_values_of(result, fields) for result in results]
    return list(zip(*results, strict=True))


def write_results(parts: list[Part], results: list[Any], fields: Columns) -> None:
    for (name, type_), values in zip(fields.items(), columns_from(results, fields), strict=True):
        write_column(parts, name, type_, values, len(results))
