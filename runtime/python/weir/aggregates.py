"""Aggregate functions. They ignore NULL values. weir.call() gives access to SQL's other aggregate functions."""

from collections.abc import Sequence

from weir.expressions import Expression, Value, call, column


def count(value: Value | None = None) -> Expression:
    """Counts the rows, or the values that are not NULL."""
    return Expression("COUNT(*)") if value is None else call("COUNT", column(value))


def count_distinct(value: Value) -> Expression:
    """Counts the distinct values."""
    return Expression(f"COUNT(DISTINCT {column(value).sql})")


def sum(value: Value) -> Expression:
    """Returns the sum. A sum of integers has 64 bits, whatever the width of the column."""
    return Expression(f"$SUM64({column(value).sql})")


def mean(value: Value) -> Expression:
    """Returns the mean as a float, also for integers."""
    return call("AVG", column(value).cast(float))


def min(value: Value) -> Expression:
    """Returns the smallest value."""
    return call("MIN", column(value))


def max(value: Value) -> Expression:
    """Returns the largest value."""
    return call("MAX", column(value))


def stddev(value: Value) -> Expression:
    """Returns the sample standard deviation."""
    return call("STDDEV_SAMP", column(value).cast(float))


def values(value: Value, *, order_by: Value | Sequence[Value] = ()) -> Expression:
    """Collects all values into a list, including NULL values. They are in the order of `order_by`, or else of their arrival."""
    keys = [column(each) for each in ([order_by] if isinstance(order_by, Value) else order_by)]
    if not keys:
        return call("ARRAY_AGG", column(value))
    return call("ARRAY_SORTED_VALUES", call("ARRAY_AGG", call("ROW", call("ROW", *keys), column(value))))
