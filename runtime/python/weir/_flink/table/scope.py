"""Turns expressions into SQL over the columns of a table, and names the results as Flink does."""

import dataclasses
import datetime
import re
from collections.abc import Iterable, Iterator, Mapping

from weir._flink.api import unsupported
from weir._flink.table.expression import Node
from weir._flink.table.session import Session, quoted_path
from weir._flink.table.window import GroupWindow, OverWindow
from weir._sql import quoting
from weir.column_types import Columns, ColumnType
from weir.errors import PipelineError

# Flink also finds its built-in functions by their names in the Table API.
_API_NAMES = {"uppercase": "UPPER", "lowercase": "LOWER", "charlength": "CHAR_LENGTH", "sum0": "`$SUM0`"}


@dataclasses.dataclass
class Scope:
    """`source` is a FROM clause with the `columns`. `places` has the SQL for those that are not columns of the table `t`."""

    session: Session
    source: str
    columns: Columns
    places: Mapping[str, str] = dataclasses.field(default_factory=dict)
    window: GroupWindow | None = None
    over_windows: Iterable[OverWindow] = ()
    properties: Mapping[str, str] = dataclasses.field(default_factory=dict)  # the SQL for those of a window that is already grouped

    def column(self, name: str) -> str:
        if name not in self.columns:
            raise PipelineError(f"there is no column '{name}'; the table has {', '.join(self.columns)}")
        return self.places.get(name, f"`t`.{quoting.name(name)}")

    def type_of(self, node: Node) -> ColumnType:
        if node.kind == "column" and node.value in self.columns:
            return self.columns[node.value]
        grouping = f" GROUP BY {self.window_sql()}" if self.window and any(each.kind == "property" for each in node.within()) else ""
        return self.session.describe(f"SELECT {self.sql(node)} AS `v` FROM {self.source}{grouping}").columns["v"]

    def expanded(self, nodes: Iterable[Node]) -> list[Node]:
        """Replaces the expressions that stand for several columns."""
        return [each for node in nodes for each in self._expansion(node)]

    def items(self, nodes: Iterable[Node], first: int = 0) -> dict[str, str]:
        """The SQL of each result column, by its name. `first` is the position of the first one."""
        listed = self.expanded(nodes)
        numbered = list(dict.fromkeys(self.sql(each) for node in listed for each in self._group_values(node)))
        items: dict[str, str] = {}
        for position, node in enumerate(listed, first):
            sql = self.sql(node)
            name = _name_of(node) or (f"EXPR${numbered.index(sql)}" if sql in numbered else f"_c{position}")
            if name in items:
                raise PipelineError(f"two columns are named '{name}'; give one another name with alias()")
            items[name] = sql
        return items

    def aggregates(self, nodes: Iterable[Node]) -> bool:
        return any(True for node in nodes for _ in self._group_values(node))

    def sql(self, node: Node) -> str:
        match node.kind:
            case "column":
                return self.column(node.value)
            case "literal":
                return node.template
            case "interval":
                return quoting.interval(datetime.timedelta(milliseconds=node.value))
            case "sql":
                return f"({node.value}\n)"
            case "alias":
                return self.sql(node.arguments[0])
            case "order":
                return f"{self.sql(node.arguments[0])} {node.value}"
            case "cast":
                return f"CAST({self.sql(node.arguments[0])} AS {node.value})"
            case "field":
                return f"{self._operand(node.arguments[0])}.{quoting.name(self._field_name(node))}"
            case "plus":
                return self._sum(node)
            case "row":
                return self.row({f"f{number}": each for number, each in enumerate(self.expanded(node.arguments))})
            case "subquery":
                return f"({self.sql(node.arguments[0])} IN ({node.value._query}))"
            case "distinct":
                return self.sql(node.arguments[0]).replace("(", "(DISTINCT ", 1)
            case "property":
                return self._property(node)
            case "over":
                return f"{self.sql(node.arguments[0])} OVER ({self._over_sql(node.arguments[1].value)})"
            case "call" | "aggregate" | "function" | "named":
                return self._call(node)
        raise PipelineError(f"this {node.kind} expression is not allowed here")

    def row(self, fields: Mapping[str, Node]) -> str:
        declared = ", ".join(f"{quoting.name(name)} {self.type_of(node).sql}" for name, node in fields.items())
        return f"CAST(ROW({', '.join(map(self.sql, fields.values()))}) AS ROW<{declared}>)"

    def window_sql(self, suffix: str = "") -> str:
        window = self.window
        if not window or not window._time:
            raise PipelineError("start, end, rowtime and proctime need a window, as in window(Tumble.over(...).on(...).alias('w'))")
        if any(each.kind == "rows" for each in window._lengths):
            raise unsupported("group windows over a number of rows", "use an over window, or count_window() of a DataStream")
        return f"{window._function}{suffix}({', '.join(map(self.sql, (window._time, *window._lengths)))})"

    def _expansion(self, node: Node) -> list[Node]:
        names = list(self.columns)
        if node.kind == "column" and node.value == "*":
            return [Node("column", value=name) for name in names]
        if node.kind == "columns":
            chosen = [name for each in node.arguments for name in self._chosen(each)]
            kept = chosen if node.value == "with" else [name for name in names if name not in chosen]
            return [Node("column", value=name) for name in kept]
        if node.kind == "flatten":
            type_ = self.type_of(node.arguments[0])
            return [Node("field", node.arguments, name) for name in type_.fields] if type_.kind == "ROW" else list(node.arguments)
        return [node]

    def _chosen(self, node: Node) -> list[str]:
        """An argument of with_columns(): a name, a position from 1, or a range of either."""
        names = list(self.columns)
        if node.value == "*":
            return names
        ends = node.value if node.kind == "range" else (node.value, node.value)
        if not all(each in (names if isinstance(each, str) else range(1, len(names) + 1)) for each in ends):
            raise PipelineError(f"there is no column {node.value!r}; the table has {', '.join(names)}")
        first, last = (names.index(each) if isinstance(each, str) else each - 1 for each in ends)
        return names[first : last + 1]

    def _group_values(self, node: Node) -> Iterator[Node]:
        """The aggregates and window properties within an expression, which Flink numbers."""
        if node.kind in ("aggregate", "distinct", "property") or (node.kind in ("function", "named") and self._is_aggregate(node)):
            yield node
        elif node.kind != "over":
            yield from (found for each in node.arguments for found in self._group_values(each))

    def _is_aggregate(self, node: Node) -> bool:
        if node.kind == "function":
            return bool(node.value.declaration.kind == "aggregate")
        if self.aggregates(node.arguments):
            return False
        try:  # an aggregate is not allowed in WHERE; any other error is reported by the query itself
            self.session.describe(f"SELECT 1 FROM {self.source} WHERE {self.sql(node)} IS NULL")
        except PipelineError:
            return True
        return False

    def _operand(self, node: Node) -> str:
        return self.sql(node) if node.kind in ("column", "field") else f"({self.sql(node)})"

    def _field_name(self, node: Node) -> str:
        type_ = self.type_of(node.arguments[0])
        names = list(type_.fields) if type_.kind == "ROW" else []
        if node.value not in (names if isinstance(node.value, str) else range(len(names))):
            raise PipelineError(f"'{node.value}' is neither a field of {type_} nor an attribute of Expression that Weir supports")
        return str(node.value if isinstance(node.value, str) else names[node.value])

    def _is_text(self, node: Node) -> bool:
        if node.kind in ("literal", "interval"):
            return isinstance(node.value, str)
        if node.kind == "plus":
            return any(map(self._is_text, node.arguments))
        try:
            return self.type_of(node).kind == "STRING"
        except PipelineError:  # it mixes keys and aggregates; the planner refuses + if it is a string after all
            return False

    def _sum(self, node: Node) -> str:
        if not self._is_text(node):
            return f"({' + '.join(map(self.sql, node.arguments))})"
        texts = (self.sql(each) if self._is_text(each) else f"CAST({self.sql(each)} AS STRING)" for each in node.arguments)
        return f"({' || '.join(texts)})"

    def _call(self, node: Node) -> str:
        if node.value == "COUNT" and node.arguments[0] == Node("column", value="*"):
            return "COUNT(*)"
        arguments = [self.sql(each) for each in self.expanded(node.arguments)]
        if node.kind == "function":
            return f"{node.value.name_in(self.session)}({', '.join(arguments)})"
        if node.kind == "named":
            is_plain = re.fullmatch(r"[A-Za-z_]\w*", node.value)
            return f"{_API_NAMES.get(node.value.lower(), node.value) if is_plain else quoted_path(node.value)}({', '.join(arguments)})"
        return node.template.format(*arguments, all=", ".join(arguments))

    def _property(self, node: Node) -> str:
        if node.value in self.properties:
            return self.properties[node.value]
        if self.window and node.arguments[0].value != self.window._name:
            raise PipelineError(f"there is no window '{node.arguments[0].value}'")
        return self.window_sql("_" + node.value.upper())

    def _over_sql(self, name: str) -> str:
        window = next((each for each in self.over_windows if each._name == name), None)
        if not window or not window._order:
            raise PipelineError(f"there is no over window '{name}'; define it with over_window()")
        partition = f"PARTITION BY {', '.join(map(self.sql, self.expanded(window._partition)))} " if window._partition else ""
        unit = "ROWS" if window._preceding.kind == "rows" or window._preceding.value == "UNBOUNDED_ROW" else "RANGE"
        start, end = self._bound(window._preceding, "PRECEDING"), self._bound(window._following, "FOLLOWING")
        return f"{partition}ORDER BY {self.sql(window._order)} {unit} BETWEEN {start} AND {end}"

    def _bound(self, node: Node, direction: str) -> str:
        if node.kind == "constant":
            return "CURRENT ROW" if node.value.startswith("CURRENT") else f"UNBOUNDED {direction}"
        return f"{node.value if node.kind == 'rows' else self.sql(node)} {direction}"


def _name_of(node: Node) -> str:
    """Nothing if Flink names the column by its position."""
    if node.kind in ("column", "alias"):
        return str(node.value if node.kind == "column" else node.value[0])
    inner = _name_of(node.arguments[0]) if node.kind in ("cast", "field") else ""
    return inner and (f"{inner}-{node.value}" if node.kind == "cast" else f"{inner}${node.value}")


def select_list(items: Mapping[str, str]) -> str:
    return ", ".join(f"{sql} AS {quoting.name(name)}" for name, sql in items.items())
