"""Converts between columns (operators/rows/user_functions/user_channel.hpp) and the values that PyFlink gives to functions."""

import array
import dataclasses
import datetime
import decimal
import itertools
import operator
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from weir._udf.flink_values import named_row
from weir._wire import Part, Reader
from weir.column_types import ColumnType

_EPOCH = datetime.datetime(1970, 1, 1)
_MILLISECOND, _MICROSECOND = datetime.timedelta(milliseconds=1), datetime.timedelta(microseconds=1)
_DECIMALS = decimal.Context(prec=100, rounding=decimal.ROUND_HALF_UP)
_WIDE, _WIDE_BYTES = "wide", 16
_INTEGER_BITS = {"TINYINT": 8, "SMALLINT": 16, "INT": 32, "BIGINT": 64}
Convert = Callable[[Any], Any]


class Codec:
    """encode() checks a value and makes an immutable copy of it, and write() turns such copies into a column. NULL is None."""

    def __init__(self, decode: Convert, encode: Convert) -> None:
        self._decode, self._encode = decode, encode

    def read(self, message: Reader, size: int) -> list[Any]:
        nulls = message.take()
        entries = self._read_entries(message, size)
        if not nulls:
            return list(map(self._decode, entries))
        return [None if is_null else self._decode(entry) for is_null, entry in zip(nulls, entries, strict=True)]

    def encode(self, value: Any) -> Any:
        return None if value is None else self._encode(value)

    def write(self, parts: list[Part], entries: list[Any]) -> None:
        parts.append(bytes(entry is None for entry in entries) if None in entries else b"")
        self._write_entries(parts, entries)

    def _read_entries(self, message: Reader, size: int) -> Sequence[Any]:
        raise NotImplementedError

    def _write_entries(self, parts: list[Part], entries: list[Any]) -> None:
        raise NotImplementedError


class _Numbers(Codec):
    def __init__(self, code: Any, decode: Convert, encode: Convert) -> None:
        super().__init__(decode, encode)
        self._code = code  # of the module array, or _WIDE

    def _read_entries(self, message: Reader, size: int) -> Sequence[Any]:
        data = message.take()
        if self._code == _WIDE:
            return [int.from_bytes(data[at : at + _WIDE_BYTES], "little", signed=True) for at in range(0, len(data), _WIDE_BYTES)]
        return array.array(self._code, bytes(data))

    def _write_entries(self, parts: list[Part], entries: list[Any]) -> None:
        numbers = [0 if entry is None else entry for entry in entries]
        if self._code == _WIDE:
            parts.append(b"".join(number.to_bytes(_WIDE_BYTES, "little", signed=True) for number in numbers))
        else:
            parts.append(array.array(self._code, numbers))


class _Sequences(Codec):
    """Lists of elements, or without an element codec, strings of bytes."""

    def __init__(self, element: Codec | None, decode: Convert, encode: Convert) -> None:
        super().__init__(decode, encode)
        self._element = element

    def _read_entries(self, message: Reader, size: int) -> Sequence[Any]:
        offsets = message.take().cast("i")
        items = self._element.read(message, offsets[-1]) if self._element else bytes(message.take())
        return [items[begin:end] for begin, end in itertools.pairwise(offsets)]

    def _write_entries(self, parts: list[Part], entries: list[Any]) -> None:
        parts.append(array.array("I", itertools.accumulate((len(entry or ()) for entry in entries), initial=0)))
        if self._element:
            self._element.write(parts, [item for entry in entries for item in entry or ()])
        else:
            parts.append(b"".join(filter(None, entries)))


class _Rows(Codec):
    def __init__(self, fields: dict[str, Codec]) -> None:
        self._names, self._fields = list(fields), list(fields.values())
        super().__init__(lambda values: named_row(self._names, values), self._encode_row)

    def _encode_row(self, row: Any) -> tuple[Any, ...]:
        if isinstance(row, Mapping):
            if unknown := row.keys() - set(self._names):
                raise ValueError(f"there is no field {unknown.pop()!r}")
            row = [row.get(name) for name in self._names]
        elif dataclasses.is_dataclass(row) or hasattr(type(row), "model_fields"):
            row = [getattr(row, name) for name in self._names]
        elif set(getattr(row, "_fields", ())) == set(self._names):
            row = [row[row._fields.index(name)] for name in self._names]
        if isinstance(row, str | bytes) or len(row) != len(self._fields):
            raise ValueError(f"expected a row of {len(self._fields)} fields")
        return tuple(map(Codec.encode, self._fields, row))

    def _read_entries(self, message: Reader, size: int) -> Sequence[Any]:
        return list(zip(*[field.read(message, size) for field in self._fields], strict=True)) or [()] * size

    def _write_entries(self, parts: list[Part], entries: list[Any]) -> None:
        for number, field in enumerate(self._fields):
            field.write(parts, [entry and entry[number] for entry in entries])


def _integers(bits: int) -> Codec:
    limit = 1 << bits - 1

    def encode(value: Any) -> int:
        number = int(value) if isinstance(value, float) and value.is_integer() else operator.index(value)
        if not -limit <= number < limit:
            raise OverflowError("it is out of range")
        return number

    return _Numbers("q" if bits == 64 else "i", int, encode)


def _decimals(type_: ColumnType) -> Codec:
    def encode(value: Any) -> int | None:
        units = int(_DECIMALS.to_integral_value(_DECIMALS.scaleb(decimal.Decimal(str(value)), type_.scale)))
        return units if abs(units) < 10**type_.precision else None  # as for any decimal that overflows

    return _Numbers("q" if type_.precision <= 18 else _WIDE, lambda units: _DECIMALS.scaleb(units, -type_.scale), encode)


def _timestamps(type_: ColumnType, zone: datetime.tzinfo) -> Codec:
    is_instant, unit_nanos = type_.kind == "TIMESTAMP_LTZ", 1_000_000 if type_.precision <= 3 else 1

    def decode(units: int) -> datetime.datetime:
        time = _EPOCH + _MICROSECOND * (units * unit_nanos // 1000)
        return time.replace(tzinfo=datetime.UTC).astimezone(zone) if is_instant else time

    def encode(time: datetime.datetime) -> int:
        if is_instant:
            time = time.replace(tzinfo=time.tzinfo or zone).astimezone(datetime.UTC)
        return (time.replace(tzinfo=None) - _EPOCH) // _MICROSECOND * 1000 // unit_nanos

    return _Numbers(_WIDE if unit_nanos == 1 else "q", decode, encode)


def _boolean(value: Any) -> bool:
    if value not in (True, False):
        raise TypeError("expected True or False")
    return bool(value)


_PLAIN = {
    "BOOLEAN": _Numbers("B", bool, _boolean),
    "FLOAT": _Numbers("f", float, float),
    "DOUBLE": _Numbers("d", float, float),
    "STRING": _Sequences(None, lambda data: data.decode(errors="replace"), str.encode),
    "BYTES": _Sequences(None, bytes, lambda data: bytes(memoryview(data))),
    "DATE": _Numbers("i", lambda days: _EPOCH.date() + datetime.timedelta(days), lambda day: day.toordinal() - _EPOCH.toordinal()),
    "TIME": _Numbers(
        "i", lambda ms: (_EPOCH + ms * _MILLISECOND).time(), lambda time: (_EPOCH.combine(_EPOCH, time, None) - _EPOCH) // _MILLISECOND
    ),
    "INTERVAL": _Numbers("q", lambda ms: ms * _MILLISECOND, lambda length: length // _MILLISECOND),
} | {kind: _integers(bits) for kind, bits in _INTEGER_BITS.items()}


def codec_of(type_: ColumnType, zone: datetime.tzinfo) -> Codec:
    if type_.kind == "ROW":
        return _Rows({name: codec_of(field, zone) for name, field in type_.fields.items()})
    if type_.fields:
        element = codec_of(type_.element, zone)
        if type_.kind == "MAP":
            return _Sequences(element, dict, lambda entries: tuple(map(element.encode, dict(entries).items())))
        return _Sequences(element, list, lambda items: tuple(map(element.encode, items)))
    if type_.kind.startswith("TIMESTAMP"):
        return _timestamps(type_, zone)
    return _decimals(type_) if type_.kind == "DECIMAL" else _PLAIN[type_.kind]
