"""The methods of StreamTableEnvironment that convert between tables and streams."""

import re
from typing import Any

from weir._flink.api import notice, unsupported
from weir._flink.common.typeinfo import TupleTypeInfo, TypeInformation, Types
from weir._flink.datastream import rows
from weir._flink.datastream.graph import Kind, Node, SinkTable, SourceTable
from weir._flink.datastream.runtime.operators import Map
from weir._flink.datastream.streams import DataStream
from weir._flink.datastream.windows import NO_TIME
from weir._flink.table.schema import DeclaredColumn, Details, Schema
from weir._flink.table.table import Table
from weir._sql import quoting
from weir._udf.flink_values import Row, RowKind
from weir.column_types import ColumnType, Instant, type_of
from weir.errors import PipelineError

_OPERATION = "`weir$op`"
_NO_COLUMNS = "reads => DESCRIPTOR(), adds => CAST(NULL AS ROW<`none` INT>)"
_NOT_NULL = " NOT NULL"
_PRIMITIVES = ("BOOLEAN", "TINYINT", "SMALLINT", "INT", "BIGINT", "FLOAT", "DOUBLE")
_UNIT_MS = {"SECOND": 1000, "MINUTE": 60_000, "HOUR": 3_600_000, "DAY": 86_400_000}
_WATERMARK = re.compile(
    r"""[\s(]* `?(?P<column>[^`()]+?)`? \s* (?: - [\s(]* INTERVAL \s+
    (?: '(?P<count>[\d.]+)' \s+ (?P<unit>SECOND|MINUTE|HOUR|DAY) S? (?:\(\d\))?
      | '(?P<days>\d+)\ (?P<h>\d+):(?P<m>\d+):(?P<s>[\d.]+)' \s+ DAY.* )
    )? [\s)]*""",
    re.IGNORECASE | re.VERBOSE,
)
_SOURCE_WATERMARK = "SOURCE_WATERMARK()"


def _physical_types(type_: TypeInformation, precision: int) -> dict[str, str]:
    """The SQL types of a stream's fields. Outside a Row, Java's numbers and booleans are primitives, which cannot be null."""
    names = type_.get_field_names() if rows.has_fields(type_) else ["f0"]
    types = (rows.column_type(each, precision).sql for each in (type_.parts if rows.has_fields(type_) else [type_]))
    is_strict = type_.kind != "RowTypeInfo"
    return {name: sql + _NOT_NULL * (is_strict and sql in _PRIMITIVES) for name, sql in zip(names, types, strict=True)}


def _cast(value: str, type_: str, *, is_present: bool) -> str:
    cast = f"CAST({value} AS {type_.removesuffix(_NOT_NULL)})"
    return f"COALESCE({cast}, CAST(0 AS {type_.removesuffix(_NOT_NULL)}))" if is_present and type_.endswith(_NOT_NULL) else cast


def _read_stream(t_env: Any, stream: DataStream, *, is_changelog: bool) -> str:
    """Returns a query with the columns f0, f1 and so on, `time`, and for a changelog `operation`."""
    columns, values_of = rows.columns_for(stream.get_type())
    required = [index for index, sql in enumerate(_physical_types(stream.get_type(), 9).values()) if sql.endswith(_NOT_NULL)]

    def convert(element: Any, time: int) -> tuple[Any, ...]:
        kind = element.get_row_kind() if isinstance(element, Row) else RowKind.INSERT
        if kind is not RowKind.INSERT and not is_changelog:
            raise ValueError(f"from_data_stream() takes only insertions, but a row is {kind}; use from_changelog_stream()")
        values = values_of(element)
        if any(values[index] is None for index in required):
            raise ValueError(f"a number or a boolean in a table must not be None, unless it is a field of a Row: {element!r:.200}")
        return (*values, None if time == NO_TIME else time, *([kind.name] if is_changelog else []))

    added = {"time": type_of(Instant)} | ({"operation": type_of(str)} if is_changelog else {})
    query, needs = stream._environment._query_of(stream._elements()._node, SinkTable(columns | added, convert))
    t_env._session.add(needs)
    return str(query)


def _watermark_arguments(node: Node, column: str, expression: str, step_ms: int) -> str | None:
    """The stream's own watermarks are generated again, since only a generator makes a column a time attribute."""
    if "".join(expression.upper().split()).strip("(") in (_SOURCE_WATERMARK, _SOURCE_WATERMARK + ")"):
        strategies = [each.detail if each.kind is Kind.WATERMARKS else each.strategy for each in node.lineage()]
        if not any(strategies):
            return f"delay_ms => {10**15}"
        widest = max(filter(None, strategies), key=lambda each: each._out_of_orderness_ms or 0)
        return f"{widest._arguments(is_shuffled=False)}, step_ms => {max(step_ms, 1000)}, periodic => TRUE, per_task => TRUE"
    found = _WATERMARK.fullmatch(expression)
    if not found or found["column"] != column:
        raise unsupported(f"the watermark {expression} for a DataStream", f"write it as {column} - INTERVAL '5' SECOND")
    amounts = [(found["count"], found["unit"]), *zip(found.group("days", "h", "m", "s"), reversed(_UNIT_MS), strict=True)]
    delay_ms = round(sum(float(count) * _UNIT_MS[unit.upper()] for count, unit in amounts if count))
    return f"delay_ms => {delay_ms}, step_ms => {step_ms}, per_task => TRUE"


def _table_with_schema(t_env: Any, stream: DataStream, schema: Schema, changelog_mode: str | None) -> Any:
    physical = _physical_types(stream.get_type(), 9)
    schema = schema._in_sql(t_env._session, physical)
    columns = list(schema._columns)
    if not any(each.kind == "physical" for each in columns):
        columns[:0] = [DeclaredColumn("physical", name, type_) for name, type_ in physical.items()]
    places = {name: f"`f{index}`" for index, name in enumerate(physical)}
    stored = [each for each in columns if each.kind != "computed"]
    if len(physical) == 1 and not rows.has_fields(stream.get_type()):
        places |= {each.name: "`f0`" for each in stored}
    named = {each.name for each in columns}  # a computed column may also use the other fields
    stored += [DeclaredColumn("physical", name, type_) for name, type_ in physical.items() if name not in named]
    values = []
    for each in stored:
        if (each.metadata_key or each.name) != "rowtime" if each.kind == "metadata" else each.name not in places:
            raise PipelineError(
                f"the stream has no {each.kind} column '{each.name}'; it has {', '.join(physical)} and the metadata rowtime"
            )
        place = "`time`" if each.kind == "metadata" else places[each.name]
        values.append(f"{_cast(place, each.sql, is_present=physical.get(each.name, '').endswith(_NOT_NULL))} AS {quoting.name(each.name)}")
    values += [f"`operation` AS {_OPERATION}"] if changelog_mode else []
    query = f"SELECT {', '.join(values)} FROM ({_read_stream(t_env, stream, is_changelog=changelog_mode is not None)})"
    if computed := [f"{each.sql} AS {quoting.name(each.name)}" for each in columns if each.kind == "computed"]:
        query = f"SELECT *, {', '.join(computed)} FROM ({query})"
    query = _with_time(stream, query, schema._watermark)
    key = f" PARTITION BY ({quoting.names(schema._primary_key)})" if schema._primary_key else ""
    if changelog_mode == "upsert" and not key:
        raise PipelineError("a stream of upserts needs a schema with a primary key")
    if changelog_mode:
        upserts = ", op_mapping => MAP['INSERT', 'INSERT', 'UPDATE_AFTER', 'UPDATE_AFTER', 'DELETE, UPDATE_BEFORE', 'DELETE']"
        query = (
            f"SELECT * FROM FROM_CHANGELOG(TABLE ({query}){key}, op => DESCRIPTOR({_OPERATION}){upserts * (changelog_mode == 'upsert')})"
        )
    elif key:
        query = f"SELECT * FROM WITH_PRIMARY_KEY(TABLE ({query}){key})"
    table = Table(t_env._session, f"SELECT {quoting.names(each.name for each in columns)} FROM ({query})")
    if len(columns) > len(schema._columns):  # otherwise Flink projects the table
        table._details = Details.of_schema(schema)
    return table


def _with_time(stream: DataStream, query: str, watermark: tuple[str, str] | None) -> str:
    if not watermark:
        return query
    arguments = _watermark_arguments(stream._node, *watermark, stream.get_execution_config().get_auto_watermark_interval())
    return f"SELECT * FROM WITH_WATERMARK(TABLE ({query}), DESCRIPTOR({quoting.name(watermark[0])}), {arguments})"


def _table_with_fields(t_env: Any, stream: DataStream, expressions: tuple[Any, ...]) -> Any:
    """The older form. It selects fields by name if it mentions any of them, and otherwise renames them by position."""
    physical = _physical_types(stream.get_type(), 3)
    places = {name: _cast(f"`f{index}`", type_, is_present=True) for index, (name, type_) in enumerate(physical.items())}
    mentioned = [[each.value for each in expression._node.within() if each.kind == "column"] for expression in expressions]
    by_name = any(name in places for names in mentioned for name in names)
    values, watermark = {}, None
    for position, (expression, names) in enumerate(zip(expressions, mentioned, strict=True)):
        wrappers = {each.kind: each.value for each in expression._node.within()}
        place = places.get(names[0]) if by_name and names else dict(enumerate(places.values())).get(position)
        place = {"rowtime": "CAST(`time` AS TIMESTAMP(3))", "proctime": "PROCTIME()"}.get(wrappers.get("property", ""), place)
        if not place or not wrappers.keys() <= {"column", "alias", "property"}:
            raise PipelineError(f"argument {position + 2} of from_data_stream() must name one of the fields {', '.join(places)}")
        name = wrappers.get("alias", names)[0]
        values[name] = place
        watermark = (name, _SOURCE_WATERMARK) if wrappers.get("property") == "rowtime" else watermark
    listed = ", ".join(f"{value} AS {quoting.name(name)}" for name, value in values.items())
    return t_env._table(_with_time(stream, f"SELECT {listed} FROM ({_read_stream(t_env, stream, is_changelog=False)})", watermark))


def from_data_stream(t_env: Any, data_stream: DataStream, *fields_or_schema: Any) -> Any:
    if not fields_or_schema or isinstance(fields_or_schema[0], Schema):
        return _table_with_schema(t_env, data_stream, fields_or_schema[0] if fields_or_schema else Schema(), None)
    if any(isinstance(each, str) for each in fields_or_schema):
        raise unsupported("fields as strings in from_data_stream(), which PyFlink has removed too", "pass col('name') for each field")
    return _table_with_fields(t_env, data_stream, fields_or_schema)


def from_changelog_stream(t_env: Any, data_stream: DataStream, schema: Schema | None = None, changelog_mode: Any = None) -> Any:
    mode = changelog_mode._kind if changelog_mode else "all"
    if mode != "insert_only":
        notice("where Flink's results show a deletion and then an insertion of the same key, Weir's show an update")
    return _table_with_schema(t_env, data_stream, schema or Schema(), None if mode == "insert_only" else mode)


def _row_type(table: Any) -> TypeInformation:
    return Types.ROW_NAMED(table._columns, map(rows.stream_type, table._columns.values()))


def _require_insertions(session: Any, query: str) -> None:
    try:
        session.describe(f"SELECT * FROM PYTHON(TABLE ({query}), name => 'a stream of insertions', kind => 'transform', {_NO_COLUMNS})")
    except PipelineError as error:
        if error.code == "updating_input":
            error.args = (f"{error}; use to_changelog_stream()",)
        raise


def _has_nanoseconds(type_: ColumnType) -> bool:
    return (type_.kind.startswith("TIME") and type_.precision > 6) or any(map(_has_nanoseconds, type_.fields.values()))


def _stream_of(t_env: Any, table: Any, type_: TypeInformation, changelog_mode: str, names: list[str] | None = None) -> DataStream:
    environment, session = t_env._execution_environment, t_env._session
    if environment is None:
        raise PipelineError("converting a table to a stream needs StreamTableEnvironment.create() with an execution environment")
    if any(map(_has_nanoseconds, table._columns.values())):
        notice("a stream has only microseconds, so the timestamps of a table lose any further digits; Flink keeps them outside Python")
    wanted = map(rows.column_type, type_.parts if rows.has_fields(type_) else [type_])
    columns = {
        f"f{index}": quoting.name(name) if table._columns[name].kind == each.kind else f"CAST({quoting.name(name)} AS {each.sql})"
        for index, (name, each) in enumerate(zip(names or table._columns, wanted, strict=True))
    }
    query, read = table._query, rows.element_reader(type_)
    if changelog_mode != "insert_only":
        session.notice_other_steps(query, table._columns)
        query = f"SELECT * FROM TO_CHANGELOG(TABLE ({query}), op => DESCRIPTOR({_OPERATION}))"
        query += f" WHERE {_OPERATION} <> 'UPDATE_BEFORE'" if changelog_mode == "upsert" else ""
        columns["operation"], read_element = _OPERATION, read

        def read(values: tuple[Any, ...]) -> Any:
            element = read_element(values[:-1] if len(values) > 2 else values[0])
            kind = RowKind[values[-1]]
            if isinstance(element, Row):
                element.set_row_kind(kind)
            return (kind in (RowKind.INSERT, RowKind.UPDATE_AFTER), element) if changelog_mode == "retract" else element

    else:
        _require_insertions(session, query)
    columns |= {"time": quoting.name(table._time)} if table._time else {}
    environment._table_settings.append(session.settings if changelog_mode == "insert_only" else lambda: session.settings_for_display(query))
    elements = TupleTypeInfo([Types.BOOLEAN(), type_]) if changelog_mode == "retract" else type_
    stream: DataStream = environment._read([SourceTable(elements, Map(read), columns, needs=session.needs, query=query)], "Table")
    return stream


def to_data_stream(t_env: Any, table: Any) -> DataStream:
    return _stream_of(t_env, table, _row_type(table), "insert_only")


def to_changelog_stream(t_env: Any, table: Any, target_schema: Schema | None = None, changelog_mode: Any = None) -> DataStream:
    declared = [each for each in (target_schema or Schema())._columns if each.kind != "computed"]
    names, type_ = list(table._columns), _row_type(table)
    if any(each.kind == "metadata" for each in declared):  # the last column becomes the timestamp
        names.remove(table._time or names[-1])
        type_ = Types.ROW_NAMED(names, [rows.stream_type(table._columns[name]) for name in names])
    if physical := [each for each in declared if each.kind == "physical"]:
        casts = (f"CAST(NULL AS {each.sql.removesuffix(_NOT_NULL)}) AS {quoting.name(each.name)}" for each in physical)
        wanted = _row_type(t_env._table(f"SELECT {', '.join(casts)}"))
        if wanted != type_:
            raise unsupported("a target schema whose types differ from the table's", "cast the columns in a query")
        type_ = wanted
    return _stream_of(t_env, table, type_, changelog_mode._kind if changelog_mode else "all", names)


def _family(type_: ColumnType) -> str:
    """Flink casts a column to a declared type of the same family."""
    return "number" if type_.kind in (*_PRIMITIVES[1:], "DECIMAL") else type_.kind.removesuffix("_LTZ")


def _declared_type(table: Any, type_info: TypeInformation) -> TypeInformation:
    wanted = type_info.parts if rows.has_fields(type_info) else (type_info,)
    if [_family(rows.column_type(each)) for each in wanted] != [*map(_family, table._columns.values())]:
        raise PipelineError(f"the table has the type {_row_type(table)}, which does not match {type_info}")
    return type_info


def to_append_stream(t_env: Any, table: Any, type_info: TypeInformation) -> DataStream:
    return _stream_of(t_env, table, _declared_type(table, type_info), "insert_only")


def to_retract_stream(t_env: Any, table: Any, type_info: TypeInformation) -> DataStream:
    return _stream_of(t_env, table, _declared_type(table, type_info), "retract")
