"""Decimals are rounded to their column's scale, as in SQL."""

from decimal import ROUND_UP, Decimal, localcontext

import numpy
import pandas
import polars
import pyarrow
import pytest

import weir
from weir._data.arrow import array_of
from weir.column_types import type_of

MONEY = weir.Decimal(4, 2)


@pytest.mark.parametrize("container", [list, numpy.array, pandas.Series, polars.Series, pyarrow.array])
def test_halves_are_rounded_away_from_zero(container):
    values, wanted = [Decimal("0.125"), Decimal("-0.125"), None], [Decimal("0.13"), Decimal("-0.13"), None]
    assert array_of(container(values), MONEY).to_pylist() == wanted
    assert array_of(container([values]), type_of(list[MONEY])).to_pylist() == [wanted]


@pytest.mark.parametrize("value", ["99.995", "1e200", "Infinity"])
def test_an_overflow_is_an_error(value):
    with pytest.raises(ValueError, match="out of range"):
        array_of([Decimal(value)], MONEY)


def test_the_result_of_a_function_is_rounded():
    rows = weir.from_rows({"net": [Decimal("9.99")]}).map(lambda row: (row.net * Decimal("1.19"), 2.675), a=MONEY, b=MONEY)
    assert rows.drop("net").collect(parallelism=1) == [{"a": Decimal("11.89"), "b": Decimal("2.68")}]


def test_a_function_has_the_precision_and_rounding_of_the_program():
    rows = weir.from_rows({"x": [1]}).map(lambda row: str(Decimal(row.x) / 3), third=str)
    with localcontext(prec=3, rounding=ROUND_UP):
        assert rows.collect(parallelism=1) == [{"x": 1, "third": "0.334"}]
