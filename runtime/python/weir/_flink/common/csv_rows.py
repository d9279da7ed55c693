"""The schemas for rows in CSV, as options of the format csv. Each is its own builder."""

import itertools
from typing import Any, Self

from weir._flink.api import OwnBuilder, unsupported
from weir._flink.common import configuration
from weir._flink.common.java_values import Text, decimal_text, text_of
from weir._flink.common.serialization import DeserializationSchema, Format, SerializationSchema, require_type
from weir._flink.common.typeinfo import BYTES, TypeInformation

_UNQUOTED = ("Boolean", "Byte", "Short", "Integer", "Long", "Float", "Double")
_LONGEST_UNQUOTED = 24  # characters; Flink's CSV writer does not inspect longer strings


class CsvDialect(OwnBuilder):
    def __init__(self, type_info: Any = None) -> None:
        self._type, self._options = type_info, {"format": "csv"}

    @classmethod
    def Builder(cls, type_info: Any = None) -> Self:
        return cls(type_info)

    builder = Builder

    def _set(self, name: str, value: object) -> Self:
        self._options[f"csv.{name}"] = configuration.text_of(value)
        return self

    def set_field_delimiter(self, delimiter: str) -> Self:
        return self._set("field-delimiter", delimiter)

    def set_array_element_delimiter(self, delimiter: str) -> Self:
        return self._set("array-element-delimiter", delimiter)

    def set_quote_character(self, c: str) -> Self:
        return self._set("quote-character", c)

    def disable_quote_character(self) -> Self:
        return self._set("disable-quote-character", True)

    def set_escape_character(self, c: str) -> Self:
        return self._set("escape-character", c)

    def set_null_literal(self, null_literal: str) -> Self:
        return self._set("null-literal", null_literal)

    def set_allow_comments(self, allow_comments: bool = True) -> Self:
        return self._set("allow-comments", allow_comments)

    def _reading(self) -> Format:
        return Format(self._options, self._type)

    def _writing(self, type_: TypeInformation) -> Format:
        require_type(type_, self._type, "this CSV schema")
        return self._reading()


class CsvRowDeserializationSchema(CsvDialect, DeserializationSchema):
    def set_ignore_parse_errors(self, ignore_parse_errors: bool) -> Self:
        return self._set("ignore-parse-errors", ignore_parse_errors)


class CsvRowSerializationSchema(CsvDialect, SerializationSchema):
    """It converts in Python, since its messages differ from those of the format: they end with a line delimiter, for example."""

    _line_delimiter = "\n"

    def set_line_delimiter(self, delimiter: str) -> Self:
        self._line_delimiter = delimiter
        return self

    def _writing(self, type_: TypeInformation) -> Format:
        require_type(type_, self._type, "this CSV schema")
        if any(each.kind == "MapTypeInfo" or any(part.parts for part in each.parts) or each == BYTES for each in type_.parts):
            raise unsupported(f"writing the type {type_} in CSV", "convert the elements with map(), and use SimpleStringSchema")
        if self._options.keys() & {"csv.escape-character", "csv.disable-quote-character"}:
            raise unsupported("writing CSV with escapes or without quotes", "convert the elements with map(), and use SimpleStringSchema")
        fields, delimiter, end = [self._writer(each) for each in type_.parts], self._option("field-delimiter", ","), self._line_delimiter
        return Format.raw(
            type_, lambda row: (delimiter.join([write(each) for write, each in zip(fields, row, strict=True)]) + end).encode()
        )

    def _option(self, name: str, default: str) -> str:
        return self._options.get(f"csv.{name}", default)

    def _writer(self, type_: TypeInformation) -> Text:
        quote, null, separator = (
            self._option("quote-character", '"'),
            self._option("null-literal", ""),
            self._option("array-element-delimiter", ";"),
        )
        highest_special = max(self._option("field-delimiter", ","), quote, self._line_delimiter[:1])
        text = decimal_text if type_.kind == "BigDecimal" else text_of(type_)
        parts = [text_of(each) for each in type_.parts]

        def write(value: Any) -> str:
            if value is None or type_.kind in _UNQUOTED:
                return null if value is None else text(value)
            items = zip(itertools.cycle(parts), value) if parts else ()
            found = separator.join(null if each is None else part(each) for part, each in items) if parts else text(value)
            is_quoted = len(found) > _LONGEST_UNQUOTED or (found and min(found) <= highest_special)
            return quote + found.replace(quote, 2 * quote) + quote if is_quoted else found

        return write
