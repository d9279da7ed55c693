"""Encodes and decodes columns in messages. The grammar is in operators/rows/python/python_columns.hpp."""

import contextlib
import itertools
import struct
from types import NoneType
from typing import Any

import numpy as np

from weir._wire import InvalidResult, Part, Reader
from weir.column_types import Columns, ColumnType

_NUMBERS = {"BOOLEAN": np.bool_, "INT": np.int32, "BIGINT": np.int64, "FLOAT": np.float32, "DOUBLE": np.float64}
_TYPE_CODES = {"BOOLEAN": "B", "BIGINT": "q", "DOUBLE": "d"}  # for struct.pack
_CLASSES: dict[str, set[type]] = {"BOOLEAN": {bool}, "BIGINT": {int}, "DOUBLE": {float, int}, "STRING": {str}, "BYTES": {bytes}}


class Column:
    """A column of a message, converted on demand."""

    __slots__ = ("_buffers", "_children", "_nulls", "_size", "_type")

    def __init__(self, message: Reader, type_: ColumnType, size: int) -> None:
        self._type, self._size, self._nulls = type_, size, message.take()
        self._buffers = [] if type_.kind == "ROW" else [message.take()]
        self._children: list[Column] = []
        if type_.kind in ("STRING", "BYTES"):
            self._buffers.append(message.take())
        elif type_.fields:
            inner = self._buffers[0].cast("i")[-1] if self._buffers else size
            self._children = [Column(message, each, inner) for each in type_.fields.values()]

    def arrow(self) -> Any:
        from weir._data import arrow

        return arrow.array_from(self._type, self._size, self._nulls, self._buffers, [child.arrow() for child in self._children])

    def numpy(self) -> Any:
        if self._type.kind in _NUMBERS and not self._nulls:
            return np.frombuffer(self._buffers[0], _NUMBERS[self._type.kind])
        from weir._data import arrow

        array = self.arrow()
        return np.fromiter(array.to_pylist(), object) if arrow.loses_digits(array) else array.to_numpy(zero_copy_only=False)

    def values(self) -> list[Any]:
        kind = self._type.kind
        if kind == "STRING" and not self._nulls and (text := str(self._buffers[1], "latin-1")).isascii():  # needs no import of pyarrow
            return [text[start:end] for start, end in itertools.pairwise(self._buffers[0].cast("I"))]
        by_numpy = kind in ("STRING", "BYTES") or (not self._nulls and (kind in _NUMBERS or kind == "TIMESTAMP"))  # NumPy is faster
        found: list[Any] = self.numpy().tolist() if by_numpy else self.arrow().to_pylist(maps_as_pydicts="strict")
        return found


def read_columns(message: Reader, fields: Columns, size: int) -> dict[str, Column]:
    return {name: Column(message, each, size) for name, each in fields.items()}


def _plain_column(kind: str, values: Any, classes: set[type]) -> list[Part]:
    """A fast path for built-in values: to convert a list, pyarrow imports pandas, which takes half a second."""
    nulls = b""
    if NoneType in classes:
        nulls, filler = bytes([value is None for value in values]), next(iter(_CLASSES[kind]))()
        values = [filler if value is None else value for value in values]
    if kind in _TYPE_CODES:
        return [nulls, struct.pack(f"{len(values)}{_TYPE_CODES[kind]}", *values)]
    if kind == "STRING" and (text := "".join(values)).isascii():
        joined = text.encode()
    else:
        values = list(map(str.encode, values)) if kind == "STRING" else values
        joined = b"".join(values)
    return [nulls, struct.pack(f"{len(values) + 1}I", 0, *itertools.accumulate(map(len, values))), joined]


def write_column(parts: list[Part], name: str, type_: ColumnType, values: Any, size: int) -> None:
    """Raises InvalidResult."""
    if isinstance(values, str | bytes | dict) or not hasattr(values, "__len__"):
        raise InvalidResult(f"the column '{name}' must be an array or a list, not {type(values).__name__}")
    if len(values) != size:
        raise InvalidResult(f"the column '{name}' must have {size} values, but has {len(values)}")
    if type(values) is np.ndarray and values.ndim == 1 and type_.kind in _NUMBERS and values.dtype == _NUMBERS[type_.kind]:
        nulls = np.isnan(values) if values.dtype.kind == "f" else None
        parts += (nulls if nulls is not None and nulls.any() else b"", np.ascontiguousarray(values))
        return
    if (
        type(values) in (list, tuple)
        and type_.kind in _CLASSES
        and (classes := set(map(type, values))) - {NoneType} <= _CLASSES[type_.kind]
    ):
        with contextlib.suppress(struct.error, UnicodeError):  # pyarrow has the better message
            parts += _plain_column(type_.kind, values, classes)
            return
    from weir._data import arrow

    try:
        array = arrow.array_of(values, type_)
    except arrow.CONVERSION_ERRORS as error:
        raise InvalidResult(f"the column '{name}' is {type_}, and a value cannot be converted: {error}") from None
    arrow.write_array(parts, array, type_)
