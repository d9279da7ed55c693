"""Converts what a source yields to rows, and these to columns."""

import datetime
from collections.abc import Iterator, Mapping
from typing import Any

from weir._columns import InvalidResult, write_column
from weir._rows import defensive_copy
from weir._wire import Part
from weir.column_types import Columns

Values = tuple[Any, ...]

_TIMES: dict[str, Any] = {"TIMESTAMP": datetime.datetime, "TIMESTAMP_LTZ": datetime.datetime, "DATE": datetime.date, "TIME": datetime.time}


class SourceRows:
    """The methods raise InvalidResult."""

    def __init__(self, fields: Columns) -> None:
        self._fields = fields
        self.names = tuple(fields)
        self._is_nested = any(each.fields for each in fields.values())
        self._is_mutable = self._is_nested or any(each.kind == "BYTES" for each in fields.values())

    def rows_in(self, item: Any) -> list[Values]:
        """Copies the values, since a generator may reuse its objects."""
        if isinstance(item, dict | tuple):
            rows = [self._values(item)]
        elif isinstance(item, list | range | Iterator):
            rows = list(map(self._values, item))
        elif hasattr(item, "__arrow_c_stream__"):
            import pyarrow

            rows = list(map(self._values, pyarrow.table(item).to_pylist()))
        else:
            rows = [] if item is None else [self._values(item)]
        return list(map(defensive_copy, rows)) if self._is_mutable else rows

    def encode(self, rows: list[Values]) -> list[Part]:
        parts: list[Part] = []
        columns = zip(*rows, strict=True) if rows else [()] * len(self.names)
        for (name, type_), values in zip(self._fields.items(), columns, strict=True):
            write_column(parts, name, type_, _parsed(name, values, _TIMES[type_.kind]) if type_.kind in _TIMES else values, len(rows))
        return parts

    def _values(self, row: Any) -> Values:
        names = self.names
        if type(row) in (tuple, list):
            if len(row) == len(names) and not (len(names) == 1 and self._is_nested and type(row) is list):
                return tuple(row)
        elif isinstance(row, dict | Mapping):
            if not row.keys().isdisjoint(names):
                return tuple(map(row.get, names))
        elif callable(getattr(row, "keys", None)):  # such as a row of a database driver
            return self._values(dict(row))
        elif type(row).__module__ not in ("builtins", "datetime", "decimal", "numpy"):  # their attributes are not columns
            try:
                return tuple([getattr(row, name) for name in names])
            except AttributeError:
                pass
        if len(names) == 1 and (self._is_nested or not isinstance(row, Mapping | tuple | list)):
            return (row,)
        raise InvalidResult(f"a row of the source must have the columns {', '.join(names)}, but is {row!r:.200}")


def _parsed(name: str, values: Values, kind: Any) -> list[Any]:
    """JSON has no times, so a time may be a string in ISO 8601."""
    try:
        return [kind.fromisoformat(each) if isinstance(each, str) else each for each in values]
    except ValueError as error:
        raise InvalidResult(f"the column '{name}' takes a {kind.__name__}, or a string in ISO 8601: {error}") from None
