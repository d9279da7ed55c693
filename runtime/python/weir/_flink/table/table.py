"""Tables. Each operation wraps the query of its input in another one."""

import contextlib
import dataclasses
from collections.abc import Iterable, Mapping
from typing import Any, ClassVar

from weir._flink.api import Api
from weir._flink.table.expression import Expression, Node, nodes_of
from weir._flink.table.functions import FunctionWrapper
from weir._flink.table.results import QueryResult, TableResult, data_frame
from weir._flink.table.schema import Details, ResolvedSchema, TableDescriptor, TableSchema
from weir._flink.table.scope import Scope, select_list
from weir._flink.table.session import Session, hidden_name
from weir._flink.table.statement_set import StatementSet
from weir._flink.table.window import GroupWindow, OverWindow
from weir._sql import quoting
from weir._sql.script import HIDDEN, Needs
from weir.errors import PipelineError


@dataclasses.dataclass(frozen=True)
class _Order:
    """ORDER BY sorts only in the outermost query. So a sorted table has a second query, with its sort keys as further columns."""

    query: str
    keys: dict[str, str]  # the directions, by column
    offset: int = 0
    fetch: int | None = None
    has_inner_limit: bool = False

    def clause(self) -> str:
        order = " ORDER BY " + ", ".join(f"{quoting.name(name)} {direction}" for name, direction in self.keys.items()) if self.keys else ""
        return order + (f" LIMIT {self.fetch:d}" if self.fetch is not None else "") + (f" OFFSET {self.offset:d}" if self.offset else "")

    def limited(self) -> "_Order":
        """The same rows and order, with the limit inside the query."""
        if self.fetch is None and not self.offset:
            return self
        return _Order(f"SELECT * FROM ({self.query}){self.clause()}", self.keys, has_inner_limit=True)


class Table(Api):
    _alternatives: ClassVar = dict.fromkeys(("to_changelog", "from_changelog"), "call the function of that name in sql_query()")

    def __init__(self, session: Session, query: str, order: _Order | None = None) -> None:
        self._session, self._query, self._order = session, query, order
        self._planned = session.describe(query)
        self._columns, self._time = self._planned.columns, self._planned.time
        # The text of sql_query(), which may sort, and the definitions that it was given with.
        self._written: tuple[str, Needs] | None = None
        self._open_join: tuple[str, Scope] | None = None  # a join up to its ON, since its condition may follow in where()
        self._name = ""
        self._declared_as = ""  # the path, if it is the result of from_path()
        self._details = Details()  # if it is a stream with a schema

    @property
    def _needs(self) -> Needs:
        return self._session.needs

    def __getattr__(self, name: str) -> Any:
        if name in vars(self).get("_columns", ()):
            return Expression(Node("column", value=name))
        if name.startswith("_") or name in self._alternatives:
            return super().__getattr__(name)
        raise AttributeError(f"'{name}' is neither a column of the table ({', '.join(self._columns)}) nor a method that Weir supports")

    def __str__(self) -> str:
        """Registers the table, so that SQL can refer to it."""
        if not self._name:
            self._name = hidden_name("view").replace(HIDDEN + "view", "UnnamedTable$")
            self._session.define_view(quoting.name(self._name), self._query)
        return self._name

    def _scope(self, **parts: Any) -> Scope:
        return Scope(self._session, f"({self._query}) AS `t`", self._columns, **parts)

    def _all(self) -> dict[str, str]:
        return {name: self._scope().column(name) for name in self._columns}

    def _projected(self, items: Mapping[str, str], condition: str = "") -> "Table":
        """Keeps the order of the rows."""
        where = condition and f" WHERE {condition}"
        order = self._order and self._order.limited()
        if order:
            keys = {name: quoting.name(name) for name in order.keys}
            order = dataclasses.replace(order, query=f"SELECT {select_list({**items, **keys})} FROM ({order.query}) AS `t`{where}")
        return Table(self._session, f"SELECT {select_list(items)} FROM ({self._query}) AS `t`{where}", order)

    def _final_query(self) -> str:
        """The query for a sink. In streaming mode, a limit makes a changelog, which has no order."""
        # The written text keeps its ORDER BY, and means the same as long as only Python objects and CREATE statements have followed it.
        if self._written and all(each.sql.split()[:1] in ([], ["CREATE"]) for each in self._needs[len(self._written[1]) :]):
            return self._written[0]
        order = self._order
        if not order or not order.keys or (order.limited().has_inner_limit and not self._session.is_batch()):
            return self._query
        return f"SELECT {quoting.names(self._columns)} FROM ({order.query}){order.clause()}"

    def select(self, *fields: Any) -> "Table":
        nodes, scope = nodes_of(fields, "select"), self._scope()
        if scope.aggregates(nodes):
            return GroupedTable(self, []).select(*fields)
        return self._projected(scope.items(nodes))

    def alias(self, field: str, *fields: str) -> "Table":
        names = [field, *fields]
        if len(names) > len(self._columns):
            raise PipelineError(f"alias() has {len(names)} names, but the table has {len(self._columns)} columns")
        renamed = [*names, *list(self._columns)[len(names) :]]
        return self.select(*(Expression(Node("column", value=old)).alias(new) for old, new in zip(self._columns, renamed, strict=True)))

    def where(self, predicate: Any) -> "Table":
        (node,) = nodes_of([predicate], "where")
        if self._open_join and not any(each.kind == "subquery" for each in node.within()):
            return Table(self._session, self._open_join[0] + self._open_join[1].sql(node))
        return self._projected(self._all(), self._scope().sql(node))

    filter = where

    def distinct(self) -> "Table":
        return Table(self._session, f"SELECT DISTINCT * FROM ({self._query})")

    def add_columns(self, *fields: Any) -> "Table":
        return self._projected(self._scope().items([Node("column", value="*"), *nodes_of(fields, "add_columns")]))

    def add_or_replace_columns(self, *fields: Any) -> "Table":
        items, scope = self._all(), self._scope()
        for node in nodes_of(fields, "add_or_replace_columns"):
            items |= scope.items([node], len(items))
        return self._projected(items)

    def rename_columns(self, *fields: Any) -> "Table":
        nodes = nodes_of(fields, "rename_columns")
        if not all(each.kind == "alias" and each.arguments[0].kind == "column" for each in nodes):
            raise PipelineError("rename_columns() takes expressions such as col('a').alias('b')")
        renamed = {self._scope().sql(each): each.value[0] for each in nodes}
        return self.alias(*(renamed.get(sql, name) for name, sql in self._all().items()))

    def drop_columns(self, *fields: Any) -> "Table":
        dropped = self._scope().items(nodes_of(fields, "drop_columns"))
        return self._projected({name: sql for name, sql in self._all().items() if name not in dropped})

    def _join(self, kind: str, right: "Table", predicate: Any) -> "Table":
        if shared := self._columns.keys() & right._columns.keys():
            raise PipelineError(f"both tables of the join have the column '{min(shared)}'; rename one of them")
        places = {name: f"`r`.{quoting.name(name)}" for name in right._columns}
        left, other = f"({self._query}) AS `t`", f"({self._query_of(right)}) AS `r`"
        scope = Scope(self._session, f"{left} CROSS JOIN {other}", self._columns | right._columns, places)
        head = f"SELECT * FROM {left} {kind} JOIN {other} ON "
        joined = Table(self._session, head + ("TRUE" if predicate is None else scope.sql(nodes_of([predicate], "join")[0])))
        joined._open_join = (head, scope) if predicate is None and kind == "INNER" else None
        return joined

    def join(self, right: "Table", join_predicate: Any = None) -> "Table":
        return self._join("INNER", right, join_predicate)

    def left_outer_join(self, right: "Table", join_predicate: Any = None) -> "Table":
        return self._join("LEFT", right, join_predicate)

    def right_outer_join(self, right: "Table", join_predicate: Any) -> "Table":
        return self._join("RIGHT", right, join_predicate)

    def full_outer_join(self, right: "Table", join_predicate: Any) -> "Table":
        return self._join("FULL", right, join_predicate)

    def _query_of(self, other: "Table") -> str:
        if other._session is not self._session:
            raise PipelineError("the tables belong to different table environments")
        return other._query

    def _call_of(self, function: Any, without: Node | None = None) -> tuple[Node, tuple[str, ...]]:
        """The call of a row-based operation, and the names for its results. A function alone takes the whole row."""
        if isinstance(function, FunctionWrapper):
            columns = {name: Node("column", value=name) for name in self._columns}
            row = Node("sql", value=self._scope().row({name: node for name, node in columns.items() if node != without}))
            return Node("function", (row,), function._declared(takes_row=True)), function._alias_names
        (node,) = nodes_of([function], "a row-based operation")
        return (node.arguments[0], node.value) if node.kind == "alias" else (node, ())

    def _lateral(self, function: Any) -> tuple[str, list[str]]:
        """The call of a table function, and its columns."""
        node, names = self._call_of(function)
        call = f"LATERAL TABLE({self._scope().sql(node)})"
        return call, list(names or self._session.describe(f"SELECT `r`.* FROM ({self._query}) AS `t`, {call} AS `r`").columns)

    def _join_lateral(self, kind: str, function: Any, predicate: Any) -> "Table":
        call, names = self._lateral(function)
        joined = Table(self._session, f"SELECT * FROM ({self._query}) AS `t` {kind} JOIN {call} AS `r` ({quoting.names(names)}) ON TRUE")
        if predicate is not None and kind == "LEFT" and nodes_of([predicate], "join")[0].value is not True:
            raise PipelineError("the condition of left_outer_join_lateral() can only be True")
        return joined if predicate is None else joined.where(predicate)

    def join_lateral(self, table_function_call: Any, join_predicate: Any = None) -> "Table":
        return self._join_lateral("INNER", table_function_call, join_predicate)

    def left_outer_join_lateral(self, table_function_call: Any, join_predicate: Any = None) -> "Table":
        return self._join_lateral("LEFT", table_function_call, join_predicate)

    def flat_map(self, func: Any) -> "Table":
        call, names = self._lateral(func)
        return Table(self._session, f"SELECT `r`.* FROM ({self._query}) AS `t`, {call} AS `r` ({quoting.names(names)})")

    def map(self, func: Any) -> "Table":
        node, names = self._call_of(func)
        result = self._projected({"r": self._scope().sql(node)})
        type_ = result._columns["r"]
        fields = [f"`t`.`r`.{quoting.name(name)}" for name in type_.fields] if type_.kind == "ROW" else ["`t`.`r`"]
        mapped = result._projected(dict(zip(type_.fields if type_.kind == "ROW" else ["f0"], fields, strict=True)))
        return mapped.alias(*names) if names else mapped

    def _combined(self, operator: str, right: "Table") -> "Table":
        return Table(self._session, f"SELECT * FROM ({self._query}) {operator} SELECT * FROM ({self._query_of(right)})")

    def union(self, right: "Table") -> "Table":
        return self._combined("UNION", right)

    def union_all(self, right: "Table") -> "Table":
        return self._combined("UNION ALL", right)

    def intersect(self, right: "Table") -> "Table":
        return self._combined("INTERSECT", right)

    def intersect_all(self, right: "Table") -> "Table":
        return self._combined("INTERSECT ALL", right)

    def minus(self, right: "Table") -> "Table":
        return self._combined("EXCEPT", right)

    def minus_all(self, right: "Table") -> "Table":
        return self._combined("EXCEPT ALL", right)

    def _ordered(self, order: _Order) -> "Table":
        return Table(self._session, f"SELECT {quoting.names(self._columns)} FROM ({order.limited().query})", order)

    def order_by(self, *fields: Any) -> "Table":
        scope, keys, items = self._scope(), {}, self._all()
        for number, node in enumerate(scope.expanded(nodes_of(fields, "order_by"))):
            name = f"{HIDDEN}key{number}"
            items[name] = scope.sql(node.arguments[0] if node.kind == "order" else node)
            keys[name] = "DESC NULLS FIRST" if node.kind == "order" and node.value == "DESC" else "ASC NULLS LAST"  # unlike in SQL
        return self._ordered(_Order(f"SELECT {select_list(items)} FROM {scope.source}", keys))

    def _unlimited(self) -> _Order:
        order = self._order or _Order(self._query, {})
        return order if order.fetch is None else order.limited()

    def offset(self, offset: int) -> "Table":
        order = self._unlimited()
        return self._ordered(dataclasses.replace(order, offset=order.offset + offset))

    def fetch(self, fetch: int) -> "Table":
        return self._ordered(dataclasses.replace(self._unlimited(), fetch=fetch))

    def limit(self, fetch: int, offset: int = 0) -> "Table":
        order = self._unlimited()
        return self._ordered(dataclasses.replace(order, fetch=fetch, offset=order.offset + offset))

    def group_by(self, *fields: Any) -> "GroupedTable":
        return GroupedTable(self, nodes_of(fields, "group_by"))

    def window(self, window: GroupWindow) -> "GroupWindowedTable":
        return GroupWindowedTable(self, window)

    def over_window(self, *over_windows: OverWindow) -> "OverWindowedTable":
        return OverWindowedTable(self, over_windows)

    def aggregate(self, func: Any) -> "AggregatedTable":
        return GroupedTable(self, []).aggregate(func)

    def flat_aggregate(self, func: Any) -> "AggregatedTable":
        return GroupedTable(self, []).flat_aggregate(func)

    def _schema(self, class_: type[TableSchema]) -> Any:
        schema = TableSchema._of(self._planned, class_)
        schema._details = self._details
        if self._declared_as:
            with contextlib.suppress(PipelineError):  # it is a view
                schema._details = Details.of_statement(self._session.plan(f"SHOW CREATE TABLE {self._declared_as}").printed, self._columns)
        return schema

    def get_schema(self) -> Any:
        return self._schema(TableSchema)

    def get_resolved_schema(self) -> Any:
        return self._schema(ResolvedSchema)

    def print_schema(self) -> None:
        print(self.get_resolved_schema(), flush=True)

    def explain(self, *extra_details: Any) -> str:
        return self._session.plan(f"EXPLAIN {self._final_query()}").printed

    def print_explain(self, *extra_details: Any) -> None:
        print(self.explain())

    def execute(self) -> TableResult:
        return QueryResult(self._session, self._final_query())

    def to_pandas(self) -> Any:
        return data_frame(self._session, self._final_query())

    def insert_into(self, table_path_or_descriptor: str | TableDescriptor, overwrite: bool = False) -> StatementSet:
        return StatementSet(self._session).add_insert(table_path_or_descriptor, self, overwrite)

    def execute_insert(self, table_path_or_descriptor: str | TableDescriptor, overwrite: bool = False) -> TableResult:
        return self.insert_into(table_path_or_descriptor, overwrite).execute()


class GroupWindowedTable(Api):
    def __init__(self, table: Table, window: GroupWindow) -> None:
        self._table, self._window = table, window

    def group_by(self, *fields: Any) -> "GroupedTable":
        nodes, window = nodes_of(fields, "group_by"), Node("column", value=self._window._name)
        if window not in nodes:
            raise PipelineError(f"group_by() must include the window, as col('{self._window._name}')")
        return GroupedTable(self._table, [each for each in nodes if each != window], self._window)


class OverWindowedTable(Api):
    def __init__(self, table: Table, windows: Iterable[OverWindow]) -> None:
        self._table, self._windows = table, windows

    def select(self, *fields: Any) -> Table:
        scope = self._table._scope(over_windows=self._windows)
        return Table(scope.session, f"SELECT {select_list(scope.items(nodes_of(fields, 'select')))} FROM {scope.source}")


class GroupedTable(Api):
    """With a window, it is PyFlink's WindowGroupedTable."""

    def __init__(self, table: Table, keys: list[Node], window: GroupWindow | None = None) -> None:
        self._input, self._window = table, window
        keys = table._scope().expanded(keys)
        named = table._scope().items(each for each in keys if each.kind == "alias")
        self._table = Table(table._session, f"SELECT {select_list(table._all() | named)} FROM ({table._query}) AS `t`") if named else table
        self._keys = [Node("column", value=each.value[0]) if each.kind == "alias" else each for each in keys]

    def _grouped(self, nodes: Iterable[Node]) -> Table:
        scope = self._table._scope(window=self._window)
        keys = [*map(scope.sql, self._keys), *([scope.window_sql()] if self._window else [])]
        grouping = f" GROUP BY {', '.join(keys)}" if keys else ""
        return Table(scope.session, f"SELECT {select_list(scope.items(nodes))} FROM {scope.source}{grouping}")

    def select(self, *fields: Any) -> Table:
        table = self._grouped(nodes := nodes_of(fields, "select"))
        for index, node in enumerate(nodes):  # unlike in SQL, the bounds of a window are nullable
            if self._window and (node.arguments[0] if node.kind == "alias" else node).kind == "property":
                type_, time = table._planned.declarations[index]
                table._planned.declarations[index] = type_.removesuffix(" NOT NULL"), time
        return table

    def aggregate(self, func: Any) -> "AggregatedTable":
        return AggregatedTable(self, *self._input._call_of(func, self._window._time if self._window else None), emits_rows=False)

    def flat_aggregate(self, func: Any) -> "AggregatedTable":
        return AggregatedTable(self, *self._input._call_of(func, self._window._time if self._window else None), emits_rows=True)


class AggregatedTable(Api):
    """Has the keys, and a column for each field of the function's result. A table aggregate function returns a list of rows."""

    def __init__(self, grouped: GroupedTable, call: Node, names: tuple[str, ...], *, emits_rows: bool) -> None:
        self._grouped, self._call, self._names, self._emits_rows = grouped, call, names, emits_rows

    def select(self, *fields: Any) -> Table:
        nodes, result = nodes_of(fields, "select"), HIDDEN + "result"
        properties = {each.value: each for node in nodes for each in node.within() if each.kind == "property"}
        hidden = [Node("alias", (each,), (HIDDEN + name,)) for name, each in [*properties.items(), ("result", self._call)]]
        groups = self._grouped._grouped([*self._grouped._keys, *hidden])
        type_ = groups._columns[result].element if self._emits_rows else groups._columns[result]
        prefix = "" if self._emits_rows else "TMP_0$"  # as Flink names them
        names = self._names or ([prefix + name for name in type_.fields] if type_.kind == "ROW" else ["TMP_0"])
        keys = {name: sql for name, sql in groups._all().items() if name != result}
        if self._emits_rows:
            rows = f"UNNEST(`t`.`{result}`) AS `r` ({quoting.names(names)})"
            items = keys | {name: f"`r`.{quoting.name(name)}" for name in names}
            flat = Table(groups._session, f"SELECT {select_list(items)} FROM ({groups._query}) AS `t`, {rows}")
        else:
            values = [f"`t`.`{result}`.{quoting.name(name)}" for name in type_.fields] if type_.kind == "ROW" else [f"`t`.`{result}`"]
            flat = groups._projected(keys | dict(zip(names, values, strict=True)))
        visible = {name: type_ for name, type_ in flat._columns.items() if not name.startswith(HIDDEN)}
        scope = Scope(flat._session, f"({flat._query}) AS `t`", visible, properties={name: f"`t`.`{HIDDEN}{name}`" for name in properties})
        return flat._projected(scope.items(nodes))
