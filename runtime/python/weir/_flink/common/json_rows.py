"""The schemas for rows in JSON. They convert in Python, since their rules differ from those of SQL's format json."""

import base64
import datetime
import decimal
import json
import re
from collections.abc import Callable, Iterable
from typing import Any, Self

from weir._flink.api import OwnBuilder, unsupported
from weir._flink.common.coders import typed_row
from weir._flink.common.java_values import decimal_text, double_text, fraction_text, in_hash_order, text_of, to_float32
from weir._flink.common.serialization import DeserializationSchema, Format, SerializationSchema, require_type
from weir._flink.common.typeinfo import ARRAYS, BYTES, PICKLED, TypeInformation, Types

_quoted = json.JSONEncoder(ensure_ascii=False).encode
_DECODER = json.JSONDecoder()
_SURROGATE_PAIR = re.compile("[\U00010000-\U0010ffff]")


def _parsed(message: bytes) -> Any:
    """Flink ignores what follows the first value."""
    return _DECODER.raw_decode(message.decode().lstrip())[0]


def _escaped(found: re.Match[str]) -> str:
    return json.dumps(found[0])[1:-1].upper().replace("U", "u")


def _json_text(value: Any) -> str:
    if isinstance(value, dict):
        return "{" + ",".join(f"{_quoted(key)}:{_json_text(each)}" for key, each in value.items()) + "}"
    if isinstance(value, list):
        return f"[{','.join(map(_json_text, value))}]"
    return double_text(value) if isinstance(value, float) else _quoted(value)


def _text(value: Any) -> str:
    return value if isinstance(value, str) else _json_text(value)


def _integer(bits: int) -> Callable[[Any], int]:
    def read(value: Any) -> int:
        number = int(value if type(value) in (int, float) else _text(value))
        if not -(2 ** (bits - 1)) <= number < 2 ** (bits - 1):
            raise ValueError(f"{number} is out of range")
        return number

    return read


def _base64_text(value: Any) -> str:
    return f'"{base64.b64encode(value).decode()}"'


def _in_utc(value: Any) -> str:
    if not (text := _text(value)).endswith("Z"):
        raise ValueError(f"a time must be in UTC and end with Z, unlike {text!r}")
    return text[:-1]


_READERS: dict[str, Callable[[Any], Any]] = {
    "String": _text,
    "Boolean": lambda value: _text(value).strip().lower() == "true",
    "Byte": _integer(8),
    "Short": _integer(16),
    "Integer": _integer(32),
    "Long": _integer(64),
    "Float": lambda value: to_float32(float(_text(value))),
    "Double": lambda value: value if type(value) is float else float(_text(value)),
    "BigDecimal": lambda value: decimal.Decimal(_text(value)),
    "DateTypeInfo": lambda value: datetime.date.fromisoformat(_text(value)),
    "TimeTypeInfo": lambda value: datetime.time.fromisoformat(_in_utc(value)),
    "TimestampTypeInfo": lambda value: datetime.datetime.fromisoformat(_in_utc(value)),
}
_WRITERS: dict[str, Callable[[Any], str]] = {
    "String": lambda value: _quoted(value) if value.isascii() else _SURROGATE_PAIR.sub(_escaped, _quoted(value)),
    "BigDecimal": decimal_text,
    "DateTypeInfo": lambda value: f'"{value}"',
    "TimeTypeInfo": lambda value: f'"{value:%H:%M:%S}Z"',
    "TimestampTypeInfo": lambda value: f'"{value.isoformat("T", "seconds")}{fraction_text(value.microsecond * 1000)}Z"',
}


def _check(type_: TypeInformation) -> None:
    if type_.kind not in (*_READERS, *ARRAYS, "RowTypeInfo", "MapTypeInfo"):
        raise unsupported(f"the type {type_} in a JSON schema", "use SimpleStringSchema, and convert the messages with map()")


def _reader(type_: TypeInformation, *, requires_fields: bool) -> Callable[[Any], Any]:
    _check(type_)
    parts, names = [_reader(each, requires_fields=requires_fields) for each in type_.parts], type_.get_field_names()

    def row(value: Any) -> Any:
        if requires_fields and (missing := [name for name in names if name not in value]):
            raise ValueError(f"the field '{missing[0]}' is missing")
        return typed_row(names, [part(value.get(name)) for part, name in zip(parts, names, strict=True)])

    composites: dict[str, Callable[[Any], Any]] = {
        "RowTypeInfo": row,
        "MapTypeInfo": lambda value: in_hash_order({parts[0](key): parts[1](each) for key, each in value.items()}),
        **dict.fromkeys(ARRAYS, lambda value: [*map(parts[0], list.copy(value))]),
    }
    read = base64.b64decode if type_ == BYTES else composites.get(type_.kind) or _READERS[type_.kind]
    return lambda value: None if value is None else read(value)


def _writer(type_: TypeInformation) -> Callable[[Any], str]:
    _check(type_)
    parts, labels = [_writer(each) for each in type_.parts], [f"{_quoted(name)}:" for name in type_.get_field_names()]
    text = text_of(type_)
    composites: dict[str, Callable[[Any], str]] = {
        "RowTypeInfo": lambda value: (
            "{" + ",".join([label + part(each) for label, part, each in zip(labels, parts, value, strict=True)]) + "}"
        ),
        "MapTypeInfo": lambda value: "{" + ",".join(f"{_quoted(str(key))}:{parts[1](each)}" for key, each in value.items()) + "}",
        **dict.fromkeys(("Float", "Double"), lambda value: text(value) if value - value == 0 else f'"{text(value)}"'),
        **dict.fromkeys(ARRAYS, lambda value: f"[{','.join(map(parts[0], value))}]"),
    }
    write = _base64_text if type_ == BYTES else composites.get(type_.kind) or _WRITERS.get(type_.kind, text)
    return lambda value: "null" if value is None else write(value)


class JsonRowDeserializationSchema(DeserializationSchema, OwnBuilder):
    _alternatives = {"json_schema": "pass the row's type to type_info()"}  # noqa: RUF012
    _type = PICKLED
    _requires_fields = _skips_errors = False

    @classmethod
    def builder(cls) -> Self:
        return cls()

    Builder = builder

    def type_info(self, type_info: TypeInformation) -> Self:
        self._type = type_info
        return self

    def fail_on_missing_field(self) -> Self:
        self._requires_fields = True
        return self

    def ignore_parse_errors(self) -> Self:
        self._skips_errors = True
        return self

    def _reading(self) -> Format:
        read, skips_errors = _reader(self._type, requires_fields=self._requires_fields), self._skips_errors

        def decode(message: bytes | None) -> Iterable[Any]:
            try:
                row = read(_parsed(message or b""))
            except (ValueError, TypeError, AttributeError, ArithmeticError) as error:
                if skips_errors:
                    return ()
                raise ValueError(f"a message is not a valid row in JSON: {error}") from None
            return () if row is None else (row,)

        return Format.raw(self._type, decode)


class JsonRowSerializationSchema(SerializationSchema, OwnBuilder):
    _type = PICKLED

    @classmethod
    def builder(cls) -> Self:
        return cls()

    Builder = builder

    def with_type_info(self, type_info: TypeInformation) -> Self:
        self._type = type_info
        return self

    def _writing(self, type_: TypeInformation) -> Format:
        """As in Flink, a schema with fewer fields, such as that of a key, takes the row's first values, whatever their names."""
        count, write = len(self._type.parts), _writer(self._type)
        is_wider = type_.kind == "RowTypeInfo" and len(type_.parts) > count
        require_type(Types.ROW(type_.parts[:count]) if is_wider else type_, self._type, "this JsonRowSerializationSchema")
        return Format.raw(type_, lambda row: write(list(row)[:count] if is_wider else row).encode())
