"""Each value of a batch function reaches its own row."""

import numpy
import pandas
import polars
import pytest

import weir
from weir._data.columns import read_columns, write_column
from weir._processes.udf_host import _message
from weir._servers.function_servers import serve_batches
from weir._wire import InvalidResult, encode
from weir.column_types import columns_of

BANDS = {"grams": [0, 50], "y": [1, 2]}
PRICES = pandas.Series({0: 10, 1: 20, 2: 30})


def mapped(form, function, **columns):
    """Sends exactly one batch, which a job does not guarantee."""
    reads, adds = columns_of({name: type(values[0]) for name, values in columns.items()}), columns_of({"y": int})
    request = [len(next(iter(columns.values())))]
    for name, values in columns.items():
        write_column(request, name, reads[name], values, len(values))
    reply = _message(encode(serve_batches("map", function, form, reads, adds)(_message(encode(request)))[1:]))
    return read_columns(reply, adds, reply.number())["y"].values()


def with_pandas(frame):
    return pandas.merge_asof(frame.sort_values("grams"), pandas.DataFrame(BANDS), on="grams")


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("pandas", with_pandas),
        ("pandas", lambda frame: with_pandas(frame.fillna({"name": "?", "x": 0}))),
        ("pandas", lambda frame: with_pandas(frame)[["grams", "y"]]),
        ("pandas", lambda frame: with_pandas(frame).set_index("grams").y),
        ("polars", lambda frame: frame.sort("grams").join_asof(polars.DataFrame(BANDS), on="grams")),
        ("arrow", lambda batch: batch.sort_by("grams").append_column("y", [1, 1, 2, 2])),
        ("numpy", lambda batch: {"grams": numpy.sort(batch["grams"]), "y": [1, 1, 2, 2]}),
    ],
)
def test_a_reordered_frame_is_matched_by_its_input_columns(form, function):
    assert mapped(form, function, grams=[90, 10, 60, 10], name=["a", None, "c", "d"], x=[0.5, float("nan"), None, 1.0]) == [2, 1, 2, 1]


def test_a_job_with_a_reordered_frame():
    rows = weir.from_rows({"grams": [90, 10, 60] * 100}).map(weir.batch("pandas", y=int)(with_pandas))
    assert [row["y"] for row in rows.collect(parallelism=1)] == [2, 1, 2] * 100


def test_an_edited_input_column_is_not_a_reordering():
    assert mapped("polars", lambda frame: frame.with_columns(y="id", x=-polars.col("x")), id=[7, 8], x=[1, -1]) == [7, 8]
    assert mapped("pandas", lambda frame: frame.assign(y=frame.x, x=-frame.x), x=[1, -1]) == [1, -1]


def test_reordered_rows_that_cannot_be_identified_are_refused():
    with pytest.raises(InvalidResult, match="has reordered the rows"):
        mapped("polars", lambda frame: frame.sort("x").select("key", y="x"), key=[1, 1, 2], x=[3, 2, 1])


@pytest.mark.parametrize("tiers", [[1, 2], [1, 0], [2, 0, 1]])
@pytest.mark.parametrize(
    "function",
    [
        lambda frame: PRICES.loc[frame.tier],
        lambda frame: PRICES[frame.tier],
        lambda frame: PRICES.sort_index().loc[frame.tier],
        lambda frame: PRICES.iloc[frame.tier],
        lambda frame: PRICES.reindex(frame.tier),
        lambda frame: PRICES.to_frame("y").take(frame.tier),
        lambda frame: frame.groupby("tier").tier.max() * 10 + 10,
    ],
)
@pytest.mark.filterwarnings("error")
def test_the_ids_of_a_lookup_are_not_row_numbers(function, tiers):
    assert mapped("pandas", function, tier=tiers) == [10 * tier + 10 for tier in tiers]


@pytest.mark.parametrize("values", [[1, 0], [2, 1, 0], [7, 3, 9, 1]])
@pytest.mark.parametrize(
    "function",
    [
        lambda frame: frame.sort_values("x").x,
        lambda frame: frame.x[::-1] * 1,
        lambda frame: frame.sample(frac=1).x,
        lambda frame: frame.loc[frame.x.sort_values().index].x,
        lambda frame: frame.sort_values("x").groupby("x").x.cumsum(),
        lambda frame: frame.groupby("x").x.rolling(1).sum(),
        lambda frame: frame.groupby("x").x.rolling(1).sum().reset_index(level=0, drop=True),
        lambda frame: frame.groupby("x").x.apply(lambda group: group).droplevel(0),
        lambda frame: frame.reset_index().sort_values("x").set_index("index").x,
        lambda frame: pandas.concat([frame[frame.x < 1], frame[frame.x >= 1]]).x,
        lambda frame: frame.merge(pandas.DataFrame({"z": [1]}), how="cross").sort_values("x").x,
    ],
)
@pytest.mark.filterwarnings("ignore:.*taken as row numbers")
def test_row_numbers_are_not_ids(function, values):
    assert mapped("pandas", function, x=values) == values


@pytest.mark.parametrize("tiers", [[2, 0, 1], [1, 0, 2]])
@pytest.mark.parametrize(
    "function",
    [
        lambda frame: pandas.Series(PRICES.values).sort_index().loc[frame.tier],
        lambda frame: PRICES.sort_values().reset_index(drop=True).loc[frame.tier],
        lambda frame: PRICES[(frame.tier + 1) % 3] * 0 + frame.tier.map(PRICES).values,
        lambda frame: pandas.Series({n: PRICES[row.tier] for n, row in sorted(frame.iterrows(), key=lambda pair: pair[1].tier)}),
        lambda frame: frame.reset_index(drop=True)[::-1].tier.map(PRICES),
        lambda frame: frame.reindex(list(reversed(range(3)))).tier.map(PRICES),
        lambda frame: frame.assign(y=frame.tier.map(PRICES)).pivot_table(index="tier", values="y"),
    ],
)
@pytest.mark.filterwarnings("ignore:.*is ambiguous", "ignore:the function sorts")
def test_an_index_that_the_function_has_built(function, tiers):
    assert mapped("pandas", function, tier=tiers) == [10 * tier + 10 for tier in tiers]


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("pandas", lambda frame: pandas.merge_asof(frame.sort_values("grams"), pandas.DataFrame(BANDS), on="grams").y),
        ("pandas", lambda frame: frame.assign(y=1, grams=frame.grams * 2).sort_values("grams", ignore_index=True)),
        ("polars", lambda frame: frame.sort("grams")["grams"]),
        ("arrow", lambda batch: batch.sort_by("grams")["grams"]),
    ],
)
def test_a_sort_that_leaves_no_evidence_gets_a_warning(form, function):
    with pytest.warns(match="the function sorts"):
        mapped(form, function, grams=[90, 10])
