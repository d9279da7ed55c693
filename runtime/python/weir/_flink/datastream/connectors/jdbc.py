"""JdbcSink. It is a table of the connector jdbc if that would generate the program's statement, and otherwise a custom sink."""

import re
from collections.abc import Callable
from typing import Any, Self

from weir import _engine
from weir._flink.api import Api, OwnBuilder, notice
from weir._flink.common.typeinfo import TypeInformation
from weir._flink.datastream import rows
from weir._flink.datastream.connectors import databases
from weir._flink.datastream.connectors.tables import Sink, named
from weir._flink.datastream.graph import SinkTable
from weir._sql import quoting
from weir._sql.script import Function, code_of
from weir.column_types import Columns, type_of
from weir.connectors import options_text
from weir.errors import PipelineError

_NAME = r'(?:\w+|"[^"]+"|`[^`]+`)'
_VALUE = r"\s*\?\s*(?:::\s*(?:jsonb?|uuid)\s*)?"  # the connector converts text to the column's type
_INSERT = re.compile(
    rf"""\s* INSERT \s+ INTO \s+ (?P<table>{_NAME}(?:\.{_NAME})?) \s* (?: \( (?P<columns>[^()]+) \) )?
    \s* VALUES \s* \( (?P<values>{_VALUE}(?:,{_VALUE})*) \)
    (?: \s* ON \s+ CONFLICT \s* \( (?P<key>[^()]+) \) \s* DO \s+ UPDATE \s+ SET \s+ (?P<excluded>[^;]+)
      | \s* ON \s+ DUPLICATE \s+ KEY \s+ UPDATE \s+ (?P<duplicate>[^;]+) )? [\s;]*""",
    re.IGNORECASE | re.VERBOSE,
)
_ASSIGNMENT = re.compile(rf"\s*({_NAME})\s*=\s*(?:EXCLUDED\.({_NAME})|VALUES\s*\(\s*({_NAME})\s*\))\s*", re.IGNORECASE)
_FROM_REAL: dict[str, Callable[[Any], Any]] = {"DOUBLE": repr, "DECIMAL": "{:.6g}".format}  # PostgreSQL's casts


class _ConnectionOptions(OwnBuilder):
    _tuning = ("with_connection_check_timeout_seconds",)

    def __init__(self) -> None:
        self._options = {"connector": "jdbc"}

    def _set(self, key: str, value: str) -> Self:
        self._options[key] = value
        return self

    def with_url(self, url: str) -> Self:
        return self._set("url", url)

    def with_driver_name(self, driver_name: str) -> Self:
        return self._set("driver", driver_name)

    def with_user_name(self, user_name: str) -> Self:
        return self._set("username", user_name)

    def with_password(self, password: str) -> Self:
        return self._set("password", password)


class JdbcConnectionOptions(_ConnectionOptions):
    JdbcConnectionOptionsBuilder = _ConnectionOptions


class JdbcExecutionOptions(OwnBuilder):
    _tuning = ("with_batch_size", "with_batch_interval_ms")
    _max_retries = 3

    @staticmethod
    def builder() -> "JdbcExecutionOptions":
        return JdbcExecutionOptions()

    defaults = Builder = builder

    def with_max_retries(self, max_retries: int) -> Self:
        self._max_retries = max_retries
        return self


def _columns_of(table: str, options: dict[str, str]) -> Columns:
    """Asks the database."""
    catalog = {"type": "jdbc", "base-url": options.get("url", "")} | {
        key: options[key] for key in ("username", "password") if key in options
    }
    return _engine.plan(f"CREATE CATALOG c WITH ({options_text(catalog)}); USE CATALOG c; DESCRIBE {quoting.name(table)};").columns


class JdbcSink(Sink, Api):
    def __init__(self, sql: str, options: dict[str, str], max_retries: int) -> None:
        self._sql, self._options, self._max_retries = sql, options, max_retries
        self._is_postgres = options.get("url", "").startswith("jdbc:postgresql:")

    @staticmethod
    def sink(sql: str, type_info: TypeInformation, jdbc_connection_options: _ConnectionOptions, jdbc_execution_options: Any = None) -> Any:
        return JdbcSink(sql, dict(jdbc_connection_options._options), (jdbc_execution_options or JdbcExecutionOptions())._max_retries)

    def _names(self, listed: str, separator: str = ",") -> list[str]:
        names = [each.strip() for each in listed.split(separator)]
        return [name[1:-1] if name[0] in '"`' else name.lower() if self._is_postgres else name for name in names]

    def _key_of(self, insert: re.Match[str], columns: list[str]) -> list[str] | None:
        """None if the statement does not replace all columns besides the key."""
        if not (assignments := insert["excluded"] or insert["duplicate"]):
            return []
        updated = []
        for text in assignments.split(","):
            found = _ASSIGNMENT.fullmatch(text)
            if not found or self._names(found[1]) != self._names(found[2] or found[3]):
                return None
            updated += self._names(found[1])
        kept = [name for name in columns if name not in updated]
        key = self._names(insert["key"]) if insert["key"] else kept[:1]  # MySQL's statement does not name its key
        return key if key and set(kept) <= set(key) <= set(columns) else None

    def _table(self, type_: TypeInformation) -> SinkTable:
        if type_.kind != "RowTypeInfo":
            raise TypeError(f"a JdbcSink takes rows, not {type_}; pass output_type to the step before")
        insert = _INSERT.fullmatch(self._sql)
        return (insert and self._connector_table(insert, type_)) or self._statement_table(type_)

    def _connector_table(self, insert: re.Match[str], type_: TypeInformation) -> SinkTable | None:
        table, count = ".".join(self._names(insert["table"], ".")), insert["values"].count("?")
        names = self._names(insert["columns"]) if insert["columns"] else [*_columns_of(table, self._options)][:count]
        if not len(names) == count == len(type_.parts):
            raise TypeError(f"the statement of a JdbcSink has {count} values for the columns {', '.join(names)}, and rows of {type_}")
        if (key := self._key_of(insert, names)) is None:
            return None
        options = self._options | {"table-name": insert["table"] if '"' in insert["table"] else table}
        options |= {"columns.case-sensitive": "true"} if self._is_postgres else {}
        columns, values_of = rows.columns_for(type_)
        texts = self._texts(table, dict(zip(names, type_.parts, strict=True)))

        def convert(element: Any, time: int) -> list[Any]:
            values = values_of(element)
            for index, text in texts.items():
                values[index] = None if element[index] is None else text(element[index])
            return values

        columns |= {f"f{index}": type_of(str) for index in texts}
        return SinkTable(columns, convert, options, named(names), key=key, on_conflict=" ON CONFLICT DO DEDUPLICATE" if key else "")

    def _texts(self, table: str, fields: dict[str, TypeInformation]) -> dict[int, Callable[[Any], Any]]:
        """The fields that are written as the JDBC driver's text, by position. SQL's types would change their scale or time zone."""
        kinds = ("BigDecimal", "TimeTypeInfo", *(["TimestampTypeInfo"] if self._is_postgres else []))
        texts = {index: databases.parameter_text(each) for index, each in enumerate(fields.values()) if each.kind in kinds}
        floats = {name: index for index, (name, each) in enumerate(fields.items()) if each.kind == "Float" and self._is_postgres}
        try:
            targets = _columns_of(table, self._options) if floats else {}
        except PipelineError:
            notice(f"the columns of {table} cannot be listed, so a Types.FLOAT() may be stored with other last digits than by PyFlink")
            return texts
        return texts | {floats[name]: _FROM_REAL[each.kind] for name, each in targets.items() if name in floats and each.kind in _FROM_REAL}

    def _statement_table(self, type_: TypeInformation) -> SinkTable:
        writer = databases.StatementWriter(self._sql, databases.Login.of(self._options), type_.parts, self._max_retries)
        texts, code = [databases.parameter_text(each) for each in type_.parts], code_of(Function(writer, [], "row"))
        notice("a JdbcSink whose statement is not a plain insert or upsert writes at least once, as in Flink")
        return SinkTable(
            {f"f{index}": type_of(str) for index in range(len(texts))},
            lambda element, _: [text(each) for text, each in zip(texts, element, strict=True)],
            {"connector": "python", "code": code.name, "kind": "custom"},
            needs=(code,),
        )
