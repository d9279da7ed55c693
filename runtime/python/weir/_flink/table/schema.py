"""Declared and resolved schemas, and descriptors of tables."""

import dataclasses
import re
from collections.abc import Callable, Container, Iterable, Mapping
from typing import Any, NamedTuple, Self

from weir import _engine
from weir._flink.api import Api, OwnBuilder
from weir._flink.common.configuration import text_of
from weir._flink.table import types
from weir._flink.table.expression import Expression
from weir._flink.table.scope import Scope
from weir._flink.table.session import Session, unquoted
from weir._sql import quoting, tokens
from weir.errors import PipelineError


class DeclaredColumn(NamedTuple):
    kind: str  # physical, computed or metadata
    name: str
    sql: Any  # the type; for a computed column its SQL, or an Expression
    metadata_key: str | None = None
    is_virtual: bool = False

    def origin(self) -> str:
        """The clause of a computed column or a metadata column, with a space before it."""
        if self.kind == "metadata":
            key = f" FROM {quoting.text(self.metadata_key)}" if self.metadata_key else ""
            return f" METADATA{key}{' VIRTUAL' * self.is_virtual}"
        return f" AS {self.sql}" if self.kind == "computed" else ""


@dataclasses.dataclass
class Schema(OwnBuilder):
    _columns: list[DeclaredColumn] = dataclasses.field(default_factory=list)
    _watermark: tuple[str, Any] | None = None  # the column, and SQL or an Expression
    _primary_key: tuple[str, ...] = ()

    @staticmethod
    def new_builder() -> "Schema":
        return Schema()

    def from_schema(self, unresolved_schema: "Schema") -> Self:
        self._columns += unresolved_schema._columns
        self._watermark, self._primary_key = (
            unresolved_schema._watermark or self._watermark,
            unresolved_schema._primary_key or self._primary_key,
        )
        return self

    def from_row_data_type(self, data_type: types.RowType) -> Self:
        return self.from_fields(data_type.field_names(), data_type.field_types())

    def from_fields(self, field_names: Iterable[str], field_data_types: Iterable[Any]) -> Self:
        for name, type_ in zip(field_names, field_data_types, strict=True):
            self.column(name, type_)
        return self

    def column(self, column_name: str, data_type: Any) -> Self:
        self._columns.append(DeclaredColumn("physical", column_name, types.sql_of(data_type)))
        return self

    def column_by_expression(self, column_name: str, expr: str | Expression) -> Self:
        self._columns.append(DeclaredColumn("computed", column_name, quoting.literally(expr) if isinstance(expr, str) else expr))
        return self

    def column_by_metadata(self, column_name: str, data_type: Any, metadata_key: str | None = None, is_virtual: bool = False) -> Self:
        self._columns.append(DeclaredColumn("metadata", column_name, types.sql_of(data_type), metadata_key, is_virtual))
        return self

    def watermark(self, column_name: str, watermark_expr: str | Expression) -> Self:
        self._watermark = column_name, quoting.literally(watermark_expr) if isinstance(watermark_expr, str) else watermark_expr
        return self

    def primary_key(self, *column_names: str) -> Self:
        self._primary_key = column_names
        return self

    def primary_key_named(self, constraint_name: str, *column_names: str) -> Self:
        return self.primary_key(*column_names)

    def _in_sql(self, session: Session, physical: Mapping[str, str] | None = None) -> "Schema":
        """The same schema with SQL for each Expression. `physical` has the types of columns that it may use without declaring them."""
        known = dict(physical or {}) | {each.name: each.sql for each in self._columns if each.kind != "computed"}

        def sql_of(given: Any) -> str:
            if isinstance(given, str):
                return given
            row = ", ".join(f"CAST(NULL AS {type_.removesuffix(' NOT NULL')}) AS {quoting.name(name)}" for name, type_ in known.items())
            query = f"SELECT {row or 1}"
            for column in (each for each in columns if each.kind == "computed"):
                query = f"SELECT *, {column.sql} AS {quoting.name(column.name)} FROM ({query})"
            described = session.describe(query).columns
            return Scope(session, f"({query}) AS `t`", described, {name: quoting.name(name) for name in described}).sql(given._node)

        columns: list[DeclaredColumn] = []
        for column in self._columns:
            columns.append(column._replace(sql=sql_of(column.sql)))
        return Schema(columns, self._watermark and (self._watermark[0], sql_of(self._watermark[1])), self._primary_key)

    def _elements(self) -> list[str]:
        """The list of CREATE TABLE, for the result of _in_sql()."""
        elements = [quoting.name(each.name) + ("" if each.kind == "computed" else f" {each.sql}") + each.origin() for each in self._columns]
        if self._watermark:
            elements.append(f"WATERMARK FOR {quoting.name(self._watermark[0])} AS {self._watermark[1]}")
        return elements + [f"PRIMARY KEY ({quoting.names(self._primary_key)}) NOT ENFORCED"] * bool(self._primary_key)


@dataclasses.dataclass
class FormatDescriptor(OwnBuilder):
    _format: str
    _options: dict[str, str] = dataclasses.field(default_factory=dict)

    @staticmethod
    def for_format(format: str) -> "FormatDescriptor":
        return FormatDescriptor(format)

    def option(self, key: Any, value: Any) -> Self:
        self._options[str(key)] = text_of(value)
        return self

    def get_format(self) -> str:
        return self._format

    def get_options(self) -> dict[str, str]:
        return dict(self._options)


@dataclasses.dataclass
class TableDescriptor(OwnBuilder):
    _options: dict[str, str]
    _schema: Schema | None = None
    _partition_keys: tuple[str, ...] = ()
    _comment: str | None = None

    @staticmethod
    def for_connector(connector: str) -> "TableDescriptor":
        return TableDescriptor({"connector": connector})

    def schema(self, schema: Schema) -> Self:
        self._schema = schema
        return self

    def option(self, key: Any, value: Any) -> Self:
        self._options[str(key)] = text_of(value)
        return self

    def format(self, format: str | FormatDescriptor, format_option: Any = None) -> Self:
        """`format_option` is a key such as value.format."""
        described = FormatDescriptor(format) if isinstance(format, str) else format
        key = str(format_option or "format")
        prefix = f"{key.removesuffix('format')}{described._format}."
        self._options |= {key: described._format} | {prefix + name: value for name, value in described._options.items()}
        return self

    def partitioned_by(self, *partition_keys: str) -> Self:
        self._partition_keys += partition_keys
        return self

    def comment(self, comment: str) -> Self:
        self._comment = comment
        return self

    def get_schema(self) -> Schema | None:
        return self._schema

    def get_options(self) -> dict[str, str]:
        return dict(self._options)

    def get_partition_keys(self) -> list[str]:
        return list(self._partition_keys)

    def get_comment(self) -> str | None:
        return self._comment

    def _define(self, session: Session, head: str, written: Mapping[str, str] | None = None) -> None:
        """`head` is the statement up to the table's name. A schema without physical columns takes those that are `written`."""
        schema = self._schema or Schema()
        if not any(each.kind == "physical" for each in schema._columns) and written:
            schema = Schema().from_fields(written, written.values()).from_schema(schema)
        if not schema._columns:
            raise PipelineError("the descriptor of this table needs a schema")
        comment = f" COMMENT {quoting.text(self._comment)}" if self._comment else ""
        partitions = f" PARTITIONED BY ({quoting.names(self._partition_keys)})" if self._partition_keys else ""
        options = ", ".join(f"{quoting.text(key)} = {quoting.text(value)}" for key, value in self._options.items())
        session.define(f"{head} ({', '.join(schema._in_sql(session)._elements())}){comment}{partitions} WITH ({options})")


_COLUMN = re.compile(r"(?P<name>`[^`]+`)(?P<declaration>.*?)(?P<comment> COMMENT '(?:[^']|'')*')?")
_ORIGIN = re.compile(r"^ AS .*| METADATA\b.*")


@dataclasses.dataclass
class Details:
    """What a table's declaration says besides the names and types of its columns."""

    origins: dict[str, str] = dataclasses.field(default_factory=dict)  # see DeclaredColumn.origin()
    comments: dict[str, str] = dataclasses.field(default_factory=dict)  # likewise the whole clauses
    watermark: tuple[str, str] | None = None
    primary_key: tuple[str, ...] = ()

    @staticmethod
    def of_schema(schema: Schema) -> "Details":
        return Details({each.name: each.origin() for each in schema._columns}, {}, schema._watermark, schema._primary_key)

    @staticmethod
    def of_statement(shown: str, columns: Container[str]) -> "Details":
        """Reads the result of SHOW CREATE TABLE, which has a line for each element."""
        details = Details()
        for line in shown.partition("\n)")[0].splitlines()[1:]:
            element = _with_backticks(line.strip().removesuffix(","), columns)
            if found := re.fullmatch(r"WATERMARK FOR (`.+?`) AS (.*)", element):
                details.watermark = unquoted(found[1]), found[2]
            elif found := re.fullmatch(r"PRIMARY KEY \((.*)\) NOT ENFORCED", element):
                details.primary_key = tuple(map(unquoted, found[1].split(", ")))
            elif found := _COLUMN.fullmatch(element):
                name, origin = unquoted(found["name"]), _ORIGIN.search(found["declaration"])
                details.origins[name], details.comments[name] = origin[0] if origin else "", found["comment"] or ""
        return details


def _with_backticks(sql: str, columns: Container[str]) -> str:
    """Flink quotes the names of columns."""
    for token in reversed(tokens.tokens(sql)):
        if token[0] in columns and not sql.startswith("(", token.end()):
            sql = sql[: token.start()] + quoting.name(token[0]) + sql[token.end() :]
    return sql


class TableSchema(Api):
    """The columns of a table. It has the methods of ResolvedSchema too."""

    def __init__(self, field_names: Iterable[str] = (), data_types: Iterable[types.DataType] = ()) -> None:
        self._types = dict(zip(field_names, data_types, strict=True))
        self._times: dict[str, str] = {}
        self._details = Details()

    @staticmethod
    def _of(planned: _engine.Planned, class_: Any = None) -> Any:
        schema = (class_ or TableSchema)(planned.columns, [types.parse(type_) for type_, _ in planned.declarations])
        schema._times = {name: f" *{time}*" for name, (_, time) in zip(planned.columns, planned.declarations, strict=True) if time}
        return schema

    def get_field_names(self) -> list[str]:
        return list(self._types)

    def get_field_data_types(self) -> list[types.DataType]:
        return list(self._types.values())

    def get_field_count(self) -> int:
        return len(self._types)

    def get_field_name(self, field_index: int) -> str | None:
        return dict(enumerate(self._types)).get(field_index)

    def get_field_data_type(self, field: int | str) -> types.DataType | None:
        return self._types.get(field if isinstance(field, str) else self.get_field_name(field) or "")

    def to_row_data_type(self) -> types.RowType:
        return types.RowType([types.RowField(*each) for each in self._types.items()], nullable=False)

    def _texts(self) -> dict[str, str]:
        return {name: type_.sql + self._times.get(name, "") for name, type_ in self._types.items()}

    def __eq__(self, other: object) -> bool:
        return isinstance(other, TableSchema) and self._texts() == other._texts()

    def __hash__(self) -> int:
        return hash(tuple(self._types))

    def _lines(self, *, is_resolved: bool) -> list[str]:
        quote: Callable[[str], str] = quoting.name if is_resolved else str
        details, lines = self._details, []
        for name, text in self._texts().items():
            text += details.origins.get(name, "")
            lines.append(f"{quote(name)} {text}{details.comments.get(name, '')}" if is_resolved else f"{name}: {text}")
        if details.watermark:
            name, expression = details.watermark
            lines.append(f"WATERMARK FOR {quote(name)}: {self._types[name].sql} AS {expression}")
        if key := details.primary_key:
            constraint = f"CONSTRAINT {quote('_'.join(['PK', *key]))} PRIMARY KEY ({', '.join(map(quote, key))})"
            lines.append(constraint + " NOT ENFORCED" * is_resolved)
        return lines

    def __repr__(self) -> str:
        return "root\n" + "".join(f" |-- {line}\n" for line in self._lines(is_resolved=False))


class ResolvedSchema(TableSchema):
    get_column_names, get_column_data_types = TableSchema.get_field_names, TableSchema.get_field_data_types
    get_column_count = TableSchema.get_field_count
    to_physical_row_data_type = to_source_row_data_type = to_sink_row_data_type = TableSchema.to_row_data_type

    def __repr__(self) -> str:
        return "(\n" + ",\n".join(f"  {line}" for line in self._lines(is_resolved=True)) + "\n)"
