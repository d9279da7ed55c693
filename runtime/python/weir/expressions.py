"""Expressions over columns, which the engine computes without Python.

    (weir.col.cpu > 0.9) & weir.col["host name"].is_not_null()
    weir.call("UPPER", weir.col.host)
    weir.expr("cpu * 100")

Any other value is a constant. As in SQL, a comparison with NULL is not true.
"""

import datetime
import decimal
import enum
import math
import uuid
from collections.abc import Callable, Iterable
from typing import Any

from weir._sql import quoting
from weir.column_types import type_of
from weir.errors import PipelineError


def _operator(form: str) -> Callable[["Expression", Any], "Expression"]:
    return lambda self, other: Expression(form.format(self.sql, sql_of(other)))


def _arithmetic(form: str) -> Callable[["Expression", Any], "Expression"]:
    """Casts an int to BIGINT. A small SQL literal has 32 bits, and so would the result of `%` with it."""
    return lambda self, other: Expression(form.format(self.sql, f"CAST({other} AS BIGINT)" if type(other) is int else sql_of(other)))


# SQL truncates the quotient of integers toward zero.
_FLOOR_DIVISION = "(FLOOR({a} / {b}) - CASE WHEN SIGN({a} - FLOOR({a} / {b}) * {b}) * SIGN({b}) < 0 THEN 1 ELSE 0 END)"


class Expression:
    """An expression over columns. It supports Python's operators, with `&`, `|` and `~` for and, or and not. `/` returns a float.

    As in SQL, `%` has the sign of its left operand and the type of its right operand. As in NumPy, integers wrap around on overflow.
    """

    def __init__(self, sql: str) -> None:
        self.sql = sql

    __add__, __radd__ = _arithmetic("({} + {})"), _arithmetic("({1} + {0})")
    __sub__, __rsub__ = _arithmetic("({} - {})"), _arithmetic("({1} - {0})")
    __mul__, __rmul__ = _arithmetic("({} * {})"), _arithmetic("({1} * {0})")
    __truediv__, __rtruediv__ = _operator("(CAST({} AS DOUBLE) / {})"), _operator("(CAST({1} AS DOUBLE) / {0})")
    __floordiv__ = _arithmetic(_FLOOR_DIVISION.format(a="{0}", b="{1}"))
    __rfloordiv__ = _arithmetic(_FLOOR_DIVISION.format(a="{1}", b="{0}"))
    __rmod__, __rpow__ = _arithmetic("({1} % {0})"), _operator("POWER({1}, {0})")
    __mod__, __pow__ = _arithmetic("({} % {})"), _operator("POWER({}, {})")
    __lt__, __le__, __gt__, __ge__ = _operator("({} < {})"), _operator("({} <= {})"), _operator("({} > {})"), _operator("({} >= {})")
    __and__, __or__ = _operator("({} AND {})"), _operator("({} OR {})")

    def __eq__(self, other: object) -> "Expression":  # type: ignore[override]
        return self.is_null() if other is None else Expression(f"({self.sql} = {sql_of(other)})")

    def __ne__(self, other: object) -> "Expression":  # type: ignore[override]
        return ~(self == other)

    def __invert__(self) -> "Expression":
        return Expression(f"(NOT {self.sql})")

    def __neg__(self) -> "Expression":
        return Expression(f"(- {self.sql})")

    def __abs__(self) -> "Expression":
        return call("ABS", self)

    def __round__(self, digits: int = 0) -> "Expression":
        return call("ROUND", self, digits)

    def __floor__(self) -> "Expression":
        return call("FLOOR", self)

    def __ceil__(self) -> "Expression":
        return call("CEIL", self)

    def __getitem__(self, key: int | str) -> "Expression":
        if isinstance(key, str):
            return self.get(key)
        if not isinstance(key, int):
            raise PipelineError("[] takes the index of a list element, or a string that is the key of a dict; use get() for other keys")
        # These calls accept only arrays, so an index is never mistaken for the key of a map.
        return Expression(f"ARRAY_CONCAT({self.sql})[{key + 1}]" if key >= 0 else f"ARRAY_REVERSE({self.sql})[{-key}]")

    __iter__ = None  # otherwise Python would iterate by __getitem__, without end

    def __bool__(self) -> bool:
        raise PipelineError("an expression has no truth value; use &, | and ~ instead of and, or and not, as in (a > 1) & (b < 2)")

    def __repr__(self) -> str:
        return self.sql

    def get(self, key: Any) -> "Expression":
        """Returns the value of a key in a dict, or NULL."""
        return Expression(f"{self.sql}[{sql_of(key)}]")

    def field(self, name: str) -> "Expression":
        """Selects a field of a nested row."""
        return Expression(f"{self.sql}.{quoting.name(name)}")

    def is_null(self) -> "Expression":
        """Tests whether the value is NULL."""
        return Expression(f"({self.sql} IS NULL)")

    def is_not_null(self) -> "Expression":
        """Tests whether the value is not NULL."""
        return Expression(f"({self.sql} IS NOT NULL)")

    def is_in(self, values: Iterable[Any]) -> "Expression":
        """Tests whether the value equals one of the given values."""
        listed = ", ".join(map(sql_of, values))
        return Expression(f"({self.sql} IN ({listed}))" if listed else "FALSE")

    def cast(self, type_: Any) -> "Expression":
        """Converts the value to another column type."""
        return Expression(f"CAST({self.sql} AS {type_of(type_).sql})")


def sql_of(value: Any) -> str:
    match value:
        case Expression():
            return value.sql
        case None:
            return "NULL"
        case enum.Enum():
            return sql_of(value.value)
        case uuid.UUID():
            return sql_of(str(value))
        case bool() | int():
            return f"({value})" if value < 0 else str(value).upper()
        case float():
            return (
                f"({value:.17e})" if math.isfinite(value) else f"CAST('{value}' AS DOUBLE)".replace("inf", "Infinity").replace("nan", "NaN")
            )
        case decimal.Decimal():
            return f"({value:f})"
        case str():
            return f"CAST({quoting.text(value)} AS STRING)"
        case bytes():
            return f"x'{value.hex()}'"
        case datetime.datetime() if value.tzinfo:
            return f"TIMESTAMP WITH LOCAL TIME ZONE '{value.astimezone(datetime.UTC).replace(tzinfo=None)}'"
        case datetime.datetime():
            return f"TIMESTAMP '{value.isoformat(' ')}'"
        case datetime.date():
            return f"DATE '{value}'"
        case datetime.timedelta():
            return quoting.interval(value)
        case list() | tuple():
            return f"ARRAY[{', '.join(map(sql_of, value))}]"
    if hasattr(value, "tolist"):  # a NumPy value
        return sql_of(value.tolist())
    raise PipelineError(f"{value!r} cannot be used as a constant in an expression")


class _Columns:
    """`weir.col.cpu`, or `weir.col["any name"]`, is a column."""

    def __getitem__(self, name: str) -> Expression:
        return Expression(quoting.name(name))

    def __getattr__(self, name: str) -> Expression:
        if name.startswith("__"):
            raise AttributeError(name)
        return self[name]


col = _Columns()
Value = str | Expression


def column(given: Value) -> Expression:
    """Where a column is wanted, a text is its name."""
    return col[given] if isinstance(given, str) else Expression(sql_of(given))


def lit(value: Any) -> Expression:
    """Returns a constant. Use it where a string would be a column name, as in `with_columns(origin=weir.lit("web"))`."""
    return Expression(sql_of(value))


def expr(sql: str) -> Expression:
    """Returns an expression that is written in SQL."""
    return Expression(f"({quoting.literally(sql)})")


def call(function: str, *arguments: Any) -> Expression:
    """Calls any SQL function, including aggregate functions."""
    if not function.isidentifier():
        raise PipelineError(f"{function!r} is not a valid function name")
    return Expression(f"{function}({', '.join(map(sql_of, arguments))})")
