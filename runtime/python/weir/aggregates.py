"""Aggregates. They leave out NULLs; weir.call() has all others of SQL."""

from weir.expressions import Expression, Value, call, column


def count(value: Value | None = None) -> Expression:
    return Expression("COUNT(*)") if value is None else call("COUNT", column(value))


def count_distinct(value: Value) -> Expression:
    return Expression(f"COUNT(DISTINCT {column(value).sql})")


def sum(value: Value) -> Expression:
    """Of integers it has 64 bits, however few they have."""
    return Expression(f"$SUM64({column(value).sql})")


def mean(value: Value) -> Expression:
    """A float, also of integers."""
    return call("AVG", column(value).cast(float))


def min(value: Value) -> Expression:
    return call("MIN", column(value))


def max(value: Value) -> Expression:
    return call("MAX", column(value))


def stddev(value: Value) -> Expression:
    """Of a sample."""
    return call("STDDEV_SAMP", column(value).cast(float))


def values(value: Value) -> Expression:
    """All values as a list, with NULLs, for a function in Python to look at."""
    return call("ARRAY_AGG", column(value))
