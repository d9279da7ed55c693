"""The expressions of the Table API. An expression is a tree, which becomes SQL once the table that it applies to is known."""

import dataclasses
import datetime
import decimal
import enum
import math
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from weir._flink.api import unsupported
from weir._flink.common.time import Instant
from weir._flink.table import types
from weir._sql import quoting
from weir.errors import PipelineError


@dataclasses.dataclass(frozen=True)
class Node:
    """The kinds, and their `value`:

    column     its name                     literal    the Python value, with `template` as its SQL
    alias      the names                    interval   milliseconds
    rows       a number of rows             property   start, end, rowtime or proctime, of a window
    columns    with or without              range      the first and the last column
    order      ASC or DESC                  over       none; the arguments are an aggregate and a window
    call       the function's name          aggregate  the same
    function   a user's function            named      the name of a function that may be of any kind
    cast       the type                     field      its name or index
    flatten, distinct, plus, row, subquery (a Table), sql (its text), constant (its name)
    """

    kind: str
    arguments: tuple["Node", ...] = ()
    value: Any = None
    template: str = ""  # SQL with {0}, {1} for the arguments, or {all} for all of them

    def within(self) -> Iterator["Node"]:
        yield self
        yield from (each for argument in self.arguments for each in argument.within())


def _float_sql(value: float) -> str:
    if not math.isfinite(value):
        return f"CAST('{'NaN' if math.isnan(value) else 'Infinity' if value > 0 else '-Infinity'}' AS DOUBLE)"
    return repr(value) if "e" in repr(value) else f"{value!r}E0"


def _literal_sql(value: Any) -> str:
    match value:
        case None:
            return "NULL"
        case bool():
            return str(value).upper()
        case int() | decimal.Decimal():
            return f"({value:f})" if isinstance(value, decimal.Decimal) else f"({value})"
        case float():
            return f"({_float_sql(float(value))})"
        case str():
            return quoting.text(value)
        case bytes() | bytearray():
            return f"x'{value.hex()}'"
        case datetime.datetime() if value.tzinfo is None:
            return f"TIMESTAMP '{value.isoformat(' ')}'"
        case datetime.datetime():
            return f"TO_TIMESTAMP_LTZ({round(value.timestamp() * 1000)}, 3)"
        case Instant():
            return f"TO_TIMESTAMP_LTZ({value.to_epoch_milli()}, 3)"
        case datetime.date():
            return f"DATE '{value}'"
        case datetime.time():
            return f"TIME '{value}'"
        case list():
            return f"ARRAY[{', '.join(map(_literal_sql, value))}]"
        case dict():
            return f"MAP[{', '.join(_literal_sql(each) for item in value.items() for each in item)}]"
    raise unsupported(f"a literal of the type {type(value).__name__}", "pass a number, a string, a date or an expression")


def node_of(value: Any) -> Node:
    if isinstance(value, Expression):
        return value._node
    if isinstance(value, datetime.timedelta):
        return Node("interval", value=quoting.milliseconds(value))
    return Node("literal", value=value, template=_literal_sql(value))


def applied(template: str, *arguments: Any, kind: str = "call", value: Any = None) -> "Expression":
    return Expression(Node(kind, tuple(map(node_of, arguments)), value, template))


def called(name: str, *arguments: Any, kind: str = "call") -> "Expression":
    """Trailing arguments that are None are optional ones that were left out."""
    given = list(arguments)
    while given and given[-1] is None:
        given.pop()
    return applied(name + "({all})", *given, kind=kind, value=name)


_UNITS = (
    "YEAR YEAR_TO_MONTH QUARTER MONTH WEEK DAY DAY_TO_HOUR DAY_TO_MINUTE DAY_TO_SECOND HOUR SECOND HOUR_TO_MINUTE HOUR_TO_SECOND MINUTE"
)
TimeIntervalUnit = enum.Enum("TimeIntervalUnit", f"{_UNITS} MINUTE_TO_SECOND")  # type: ignore[misc]
TimePointUnit = enum.Enum("TimePointUnit", "YEAR MONTH DAY HOUR MINUTE SECOND QUARTER WEEK MILLISECOND MICROSECOND")
JsonType = enum.Enum("JsonType", "VALUE SCALAR ARRAY OBJECT")
JsonExistsOnError = enum.Enum("JsonExistsOnError", "TRUE FALSE UNKNOWN ERROR")
JsonValueOnEmptyOrError = enum.Enum("JsonValueOnEmptyOrError", "NULL ERROR DEFAULT")
JsonQueryWrapper = enum.Enum("JsonQueryWrapper", "WITHOUT_ARRAY CONDITIONAL_ARRAY UNCONDITIONAL_ARRAY")
JsonQueryOnEmptyOrError = enum.Enum("JsonQueryOnEmptyOrError", "NULL EMPTY_ARRAY EMPTY_OBJECT ERROR")
JsonOnNull = enum.Enum("JsonOnNull", "NULL ABSENT")


def _words(choice: enum.Enum) -> str:
    return choice.name.replace("_", " ")


class Expression:
    """The methods that only name a function of SQL are added below. Any other attribute is a field of a row."""

    def __init__(self, node: Node) -> None:
        self._node = node

    def __class_getitem__(cls, parameters: object) -> type:
        return cls

    def __getattr__(self, name: str) -> "Expression":
        if name.startswith("_"):
            raise AttributeError(name)
        return self.get(name)

    def __call__(self, *arguments: Any, **named: Any) -> Any:
        if self._node.kind != "field":
            raise TypeError("'Expression' object is not callable")
        raise unsupported(f"Expression.{self._node.value}()", "call_sql() takes any expression of Weir's SQL")

    def __str__(self) -> str:
        node = self._node
        if node.kind == "column":
            return str(node.value)
        if node.kind == "literal":
            return node.template
        return f"{node.value or node.kind}({', '.join(str(Expression(each)) for each in node.arguments)})"

    def __iter__(self) -> Any:
        raise TypeError("an Expression is not iterable")

    def __add__(self, other: Any) -> "Expression":
        return applied("", self, other, kind="plus")

    def __radd__(self, other: Any) -> "Expression":
        return applied("", other, self, kind="plus")

    def _wrapped(self, kind: str, value: Any = None) -> "Expression":
        return Expression(Node(kind, (self._node,), value))

    def alias(self, name: str, *extra_names: str) -> "Expression":
        inner = self._node.arguments[0] if self._node.kind == "alias" else self._node
        return Expression(inner)._wrapped("alias", (name, *extra_names))

    def get(self, name_or_index: str | int) -> "Expression":
        return self._wrapped("field", name_or_index)

    def cast(self, data_type: Any) -> "Expression":
        return self._wrapped("cast", types.sql_of(data_type))

    def try_cast(self, data_type: Any) -> "Expression":
        return applied(f"TRY_CAST({{0}} AS {_escaped(types.sql_of(data_type))})", self)

    def over(self, alias: Any) -> "Expression":
        return applied("", self, alias, kind="over")

    def in_(self, first_element_or_table: Any, *remaining_elements: Any) -> "Expression":
        if hasattr(first_element_or_table, "_query"):
            return self._wrapped("subquery", first_element_or_table)
        places = ", ".join(f"{{{number}}}" for number in range(1, len(remaining_elements) + 2))
        return applied(f"({{0}} IN ({places}))", self, first_element_or_table, *remaining_elements)

    def log(self, base: Any = None) -> "Expression":
        return called("LN", self) if base is None else called("LOG", base, self)

    def like(self, pattern: Any = None, escape: Any = None) -> "Expression":
        return applied("({0} LIKE {1})", self, pattern) if escape is None else applied("({0} LIKE {1} ESCAPE {2})", self, pattern, escape)

    def locate(self, s: Any, pos: Any = None) -> "Expression":
        return called("LOCATE", self, s, pos)

    def overlay(self, new_string: Any, starting: Any, length: Any = None) -> "Expression":
        length = called("CHAR_LENGTH", new_string) if length is None else length
        return applied("OVERLAY({0} PLACING {1} FROM {2} FOR {3})", self, new_string, starting, length)

    def list_agg(self, separator: Any = None) -> "Expression":
        return called("LISTAGG", self, separator, kind="aggregate")

    def percentile(self, percentage: Any, frequency: Any = None) -> "Expression":
        return called("PERCENTILE", self, percentage, frequency, kind="aggregate")

    def extract(self, time_interval_unit: enum.Enum) -> "Expression":
        return applied(f"EXTRACT({time_interval_unit.name} FROM {{0}})", self)

    def floor(self, time_interval_unit: enum.Enum | None = None) -> "Expression":
        return applied(f"FLOOR({{0}} TO {time_interval_unit.name})" if time_interval_unit else "FLOOR({0})", self)

    def ceil(self, time_interval_unit: enum.Enum | None = None) -> "Expression":
        return applied(f"CEIL({{0}} TO {time_interval_unit.name})" if time_interval_unit else "CEIL({0})", self)

    def is_json(self, json_type: enum.Enum | None = None) -> "Expression":
        return applied(f"({{0}} IS JSON {json_type.name if json_type else ''})", self)

    def json_exists(self, path: str, on_error: enum.Enum | None = None) -> "Expression":
        return applied(f"JSON_EXISTS({{0}}, {{1}} {f'{on_error.name} ON ERROR' if on_error else ''})", self, path)

    def json_value(
        self,
        path: str,
        returning_type: Any = "STRING",
        on_empty: enum.Enum = JsonValueOnEmptyOrError.NULL,
        default_on_empty: Any = None,
        on_error: enum.Enum = JsonValueOnEmptyOrError.NULL,
        default_on_error: Any = None,
    ) -> "Expression":
        empty, error = (each.name.replace("DEFAULT", f"DEFAULT {{{at}}}") for at, each in ((2, on_empty), (3, on_error)))
        template = f"JSON_VALUE({{0}}, {{1}} RETURNING {_escaped(types.sql_of(returning_type))} {empty} ON EMPTY {error} ON ERROR)"
        return applied(template, self, path, default_on_empty, default_on_error)

    def json_query(
        self,
        path: str,
        wrapping_behavior: enum.Enum = JsonQueryWrapper.WITHOUT_ARRAY,
        on_empty: enum.Enum = JsonQueryOnEmptyOrError.NULL,
        on_error: enum.Enum = JsonQueryOnEmptyOrError.NULL,
    ) -> "Expression":
        wrapper = ("" if wrapping_behavior is JsonQueryWrapper.WITHOUT_ARRAY else "WITH ") + _words(wrapping_behavior)
        return applied(f"JSON_QUERY({{0}}, {{1}} {wrapper} WRAPPER {_words(on_empty)} ON EMPTY {_words(on_error)} ON ERROR)", self, path)


def _escaped(sql: str) -> str:
    return sql.replace("{", "{{").replace("}", "}}")


def _method(name: str, make: Callable[..., Expression], parameters: Sequence[str]) -> Callable[..., Expression]:
    """A parameter that ends in ? is optional, and * stands for any number of further arguments."""
    names = [each.rstrip("?") for each in parameters if each != "*"]

    def method(self: Expression, *values: Any, **named: Any) -> Expression:
        given = dict(zip(names, values, strict=False)) | named
        is_complete = all(each in given for each in parameters if each.isidentifier())
        if not is_complete or given.keys() - set(names) or (len(values) > len(names) and "*" not in parameters):
            raise TypeError(f"{name}() takes ({', '.join(parameters)})")
        return make(self, *map(given.get, names), *values[len(names) :])

    return method


def _interval(unit_ms: int) -> Callable[[Expression], Expression]:
    def make(count: Expression) -> Expression:
        if count._node.kind == "literal" and type(count._node.value) is int:
            return Expression(Node("interval", value=count._node.value * unit_ms))
        return applied(f"({{0}} * {quoting.interval(datetime.timedelta(milliseconds=unit_ms))})", count)

    return make


def _maker(sql: str, kind: str = "call") -> Callable[..., Expression]:
    """`sql` is a template, or the name of a function."""
    return lambda *arguments: applied(sql, *arguments) if "{" in sql else called(sql, *arguments, kind=kind)


def _trimming(side: str) -> Callable[..., Expression]:
    return lambda text, character: applied(f"TRIM({side} {{1}} FROM {{0}})", text, " " if character is None else character)


def _wrapper(kind: str, value: str | None = None) -> Callable[[Expression], Expression]:
    return lambda self: self._wrapped(kind, value)


def _reflected(make: Callable[..., Expression]) -> Callable[..., Expression]:
    return lambda self, other: make(other, self)


# A name alone stands for the function of the same name in SQL.
_PROPERTIES = """exp log10 log2 ln cosh sinh sin cos tan cot asin acos atan tanh degrees radians sqrt abs sign bin hex unhex char_length
    from_base64 to_base64 ascii chr reverse cardinality element map_keys map_values map_entries md5 sha1 sha224 sha256 sha384 sha512
    upper_case=UPPER lower_case=LOWER init_cap=INITCAP"""
_AGGREGATES = "sum min max count avg first_value last_value stddev_pop stddev_samp var_pop var_samp collect array_agg sum0=`$SUM0`"
_METHODS = """round(places) concat(other) if_null=IFNULL(null_replacement) truncate(n?) starts_with=STARTSWITH(start_expr)
    ends_with=ENDSWITH(end_expr) substring(begin_index,length?) substr(begin_index,length?) replace(search,replacement)
    translate(from_str,to_str) lpad(length,pad) rpad(length,pad) regexp(regex) regexp_count(regex) regexp_replace(regex,replacement)
    regexp_extract(regex,extract_index?) regexp_extract_all(regex,extract_index?) regexp_instr(regex) regexp_substr(regex) decode(charset)
    encode(charset) left(length) right(length) instr(s) url_decode() url_encode() inet_aton() inet_ntoa() parse_url(part_to_extract,key?)
    printf(*) ltrim(trim_str?) rtrim(trim_str?) btrim(trim_str?) repeat(n) split_index(separator,index) elt(expr,*) split(delimiter)
    str_to_map(list_delimiter?,key_value_delimiter?) array_append(addition) array_contains(needle) array_distinct() array_position(needle)
    array_prepend(addition) array_remove(needle) array_reverse() array_slice(start_offset,end_offset?) array_union(array) array_concat(*)
    array_sort(ascending_order?,null_first?) array_max() array_min() array_join(delimiter,null_replacement?) array_except(array)
    array_intersect(array) map_union(*) sha2(hash_length) json_quote() json_unquote()"""
_TEMPLATES = {
    "between(lower_bound,upper_bound)": "({0} BETWEEN {1} AND {2})",
    "not_between(lower_bound,upper_bound)": "({0} NOT BETWEEN {1} AND {2})",
    "then(if_true,if_false)": "(CASE WHEN {0} THEN {1} ELSE {2} END)",
    "similar(pattern)": "({0} SIMILAR TO {1})",
    "position(haystack)": "POSITION({0} IN {1})",
    "at(index)": "{0}[{1}]",
    "__getitem__(index)": "{0}[{1}]",
    "__abs__()": "ABS({0})",
    "__neg__()": "(- {0})",
    "__invert__()": "({0} IS NOT TRUE)",
}
_COMPARISONS = {"eq": "=", "ne": "<>", "lt": "<", "gt": ">", "le": "<=", "ge": ">="}
_OPERATORS = {"and": "({0} AND {1})", "or": "({0} OR {1})", "sub": "({0} - {1})", "mul": "({0} * {1})", "truediv": "({0} / {1})"}
_UNITS_MS = {"milli": 1, "second": 1000, "minute": 60_000, "hour": 3_600_000, "day": 86_400_000, "week": 604_800_000}


def _add_members() -> None:
    properties: dict[str, Callable[..., Expression]] = {}
    for listed, kind in (_PROPERTIES, "call"), (_AGGREGATES, "aggregate"):
        properties |= {each.partition("=")[0]: _maker(each.rpartition("=")[2].upper(), kind) for each in listed.split()}
    for test in ("null", "true", "false", "not_null", "not_true", "not_false"):
        properties[f"is_{test}"] = _maker(f"({{0}} IS {test.upper().replace('_', ' ')})")
    for name, type_ in ("date", "DATE"), ("time", "TIME(0)"), ("timestamp", "TIMESTAMP(3)"):
        properties[f"to_{name}"] = _wrapper("cast", type_)
    units = {name: _interval(ms) for name, ms in _UNITS_MS.items()}
    units |= {name: _maker(f"({{0}} * INTERVAL '{months}' MONTH)") for name, months in (("month", 1), ("quarter", 3), ("year", 12))}
    properties |= units | {f"{name}s": make for name, make in units.items()}
    properties |= {name: _wrapper("property", name) for name in ("start", "end", "rowtime", "proctime")}
    properties |= {
        "asc": _wrapper("order", "ASC"),
        "desc": _wrapper("order", "DESC"),
        "flatten": _wrapper("flatten"),
        "distinct": _wrapper("distinct"),
    }
    methods = {each: _maker(each.partition("(")[0].rpartition("=")[2].upper()) for each in _METHODS.split()}
    methods |= {each: _maker(template) for each, template in _TEMPLATES.items()}
    methods |= {
        f"{name}(character?)": _trimming(side)
        for name, side in (("trim", "BOTH"), ("trim_leading", "LEADING"), ("trim_trailing", "TRAILING"))
    }
    methods |= {f"__{name}__(other)": _maker(f"({{0}} {sign} {{1}})") for name, sign in _COMPARISONS.items()}
    for name, template in (_OPERATORS | {"mod": "MOD({0}, {1})", "pow": "POWER({0}, {1})"}).items():
        methods |= {f"__{name}__(other)": _maker(template), f"__r{name}__(other)": _reflected(_maker(template))}
    for name, make in properties.items():
        setattr(Expression, name, property(make))
    for signature, make in methods.items():
        head, _, parameters = signature.removesuffix(")").partition("(")
        name = head.partition("=")[0]
        setattr(Expression, name, _method(name, make, parameters.split(",") if parameters else []))


_add_members()


def nodes_of(fields: Sequence[Any], operation: str) -> list[Node]:
    """The arguments of an operation on a table."""
    if any(isinstance(each, str) for each in fields):
        raise unsupported(f"a string as the argument of {operation}(), which PyFlink has removed too", "pass expressions, such as col('a')")
    if not all(isinstance(each, Expression) for each in fields):
        raise PipelineError(f"{operation}() takes expressions, such as col('a')")
    return [each._node for each in fields]
