"""The conversions that avoid pyarrow agree with it."""

import datetime
import sys

import pytest

import weir
from weir._data import arrow
from weir._data.columns import Column, write_column
from weir._processes.udf_host import _message
from weir._wire import encode
from weir.column_types import ColumnType, type_of

TIMES = [datetime.datetime(1969, 12, 31, 23, 59, 59, 999_499), datetime.datetime.min, datetime.datetime.max]


@pytest.mark.parametrize(
    ("declared", "values"),
    [
        (bool, [True, False]),
        (int, [-(2**63), 2**63 - 1]),
        (weir.Int32, [-1, 7]),
        (float, [0.1, 3, float("inf")]),
        (weir.Float32, [0.1]),
        (str, ["a", "", "b\0"]),
        (str, ["Malmö", "", "日本"]),
        (bytes, [b"\xff\0", b""]),
        (ColumnType("TIMESTAMP(3)", 3), TIMES),
        (ColumnType("TIMESTAMP(6)", 6), TIMES),
        (weir.Time, [datetime.datetime.fromisoformat("2026-01-01T12:00+02:00")]),
        (list[int], [[1, None], []]),
        (list[list[str]], [[["ö"], None, []], []]),
        (list[dict[str, int]], [[{"a": 1}], []]),
    ],
)
def test_a_column_has_the_values_that_pyarrow_gives(declared, values):
    type_ = type_of(declared)
    for given in values, [None, *values], [None, *values] * 200, [None], []:
        write_column(parts := [], "x", type_, given, len(given))
        column, wanted = Column(_message(encode(parts)), type_, len(given)), arrow.array_of(given, type_)
        assert column.arrow() == wanted
        assert repr(column.values()) == repr(wanted.to_pylist(maps_as_pydicts="strict"))


def test_a_row_function_with_plain_columns_imports_no_large_library():
    rows = weir.from_rows({"x": [1, None], "town": ["Malmö", None]}).map(lambda row: [row.x], xs=list[int])
    rows = rows.map(lambda row: sorted(sys.modules.keys() & {"numpy", "pyarrow"}), imported=list[str])
    assert [(row["xs"], row["imported"]) for row in rows.collect(parallelism=1)] == [([1], []), ([None], [])]
