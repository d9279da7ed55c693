"""Rows that are part of the program."""

from collections.abc import Mapping, Sequence
from typing import Any


class MemoryTable:
    """The part of an Arrow table's interface with which a source is served. Most values can then be sent without importing pyarrow."""

    def __init__(self, columns: Mapping[str, Sequence[Any]], batch_rows: int | None = None) -> None:
        """`batch_rows` overrides the number of rows that the engine asks for at a time."""
        self._columns, self._batch_rows = columns, batch_rows

    def slice(self, first: int, count: int) -> "MemoryTable":
        return MemoryTable({name: values[first : first + (self._batch_rows or count)] for name, values in self._columns.items()})

    def __len__(self) -> int:
        return len(next(iter(self._columns.values())))

    def __getitem__(self, name: str) -> list[Any]:
        return list(self._columns[name])
