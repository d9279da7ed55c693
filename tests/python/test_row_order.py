"""Each value of a batch function reaches its own row."""

import asyncio
import sys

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
BATCH = {"x": [2, 0, 3, 1], "n": [3, 2, 0, 1], "flag": [1, 0, 1, 0]}  # the values could all be mistaken for row numbers


def task(form, function, **types):
    """Returns a function that sends exactly one batch, which a job does not guarantee."""
    reads, adds = columns_of(types), columns_of({"y": int})
    answer = serve_batches("map", function, form, reads, adds)

    def send(**columns):
        request = [len(next(iter(columns.values())))]
        for name, values in columns.items():
            write_column(request, name, reads[name], values, len(values))
        reply = _message(encode(answer(_message(encode(request)))[1:]))
        return read_columns(reply, adds, reply.number())["y"].values()

    return send


def mapped(form, function, **columns):
    return task(form, function, **{name: type(values[0]) for name, values in columns.items()})(**columns)


def relabeled(reordered, frame):
    reordered.index = frame.index
    return reordered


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
@pytest.mark.filterwarnings("ignore:the column 'grams'")
def test_a_reordered_frame_is_matched_by_its_input_columns(form, function):
    assert mapped(form, function, grams=[90, 10, 60, 10], name=["a", None, "c", "d"], x=[0.5, float("nan"), None, 1.0]) == [2, 1, 2, 1]


def test_a_job_with_a_reordered_frame():
    rows = weir.from_rows({"grams": [90, 10, 60] * 100}).map(weir.batch("pandas", y=int)(with_pandas))
    assert [row["y"] for row in rows.collect(parallelism=1)] == [2, 1, 2] * 100


def test_an_edited_input_column_is_not_a_reordering():
    assert mapped("polars", lambda frame: frame.with_columns(y="id", x=-polars.col("x")), id=[7, 8], x=[1, -1]) == [7, 8]
    assert mapped("pandas", lambda frame: frame.assign(y=frame.x, x=-frame.x), x=[1, -1]) == [1, -1]


@pytest.mark.filterwarnings("ignore:the column 'key'")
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
@pytest.mark.filterwarnings("error")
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
@pytest.mark.filterwarnings("ignore:.*is ambiguous")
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
    with pytest.warns(match="reorders its rows"):
        mapped(form, function, grams=[90, 10])


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("pandas", lambda frame: relabeled(frame.sort_values("x"), frame).x),
        ("pandas", lambda frame: relabeled(frame.x.sort_values(), frame)),
        ("pandas", lambda frame: pandas.Series(frame.sort_values("x").x.values, index=frame.index)),
        ("pandas", lambda frame: frame.assign(y=frame.sort_values("x").x.to_numpy())),
        ("pandas", lambda frame: frame.assign(y=frame.sort_values("x", ignore_index=True).x)),
        ("pandas", lambda frame: frame.set_index("n").x[::-1].values),
        ("pandas", lambda frame: frame.x[::-1].reset_index(drop=True)),
        ("pandas", lambda frame: frame.groupby("flag").x.rolling(1).sum().values),
        ("pandas", lambda frame: frame.merge(pandas.DataFrame({"flag": [0, 1]}), how="outer").x),
        ("pandas", lambda frame: pandas.concat([group for _, group in frame.groupby("flag")], ignore_index=True).x),
        ("pandas", lambda frame: frame.sort_values("x", ignore_index=True).sort_values("n").x),
        ("pandas", lambda frame: frame.sort_values("x", ignore_index=True).sort_values("n").x.sort_index()),
        ("pandas", lambda frame: [row.x for row in frame.sort_values("x").itertuples()]),
        ("polars", lambda frame: frame.with_columns(y=frame.reverse()["x"])),
        ("polars", lambda frame: frame["x"].sort()),
        ("polars", lambda frame: frame.lazy().sort("n").select(y="x").collect()),
        ("polars", lambda frame: frame.select(y=polars.col("x").sort())),
        ("arrow", lambda batch: batch.take([3, 2, 1, 0])["x"]),
        ("numpy", lambda batch: batch.to_pandas().sort_values("n").x.values),
    ],
)
def test_a_lost_order_is_reported_with_its_line(form, function):
    with pytest.warns(match=f"reorders its rows at .*test_row_order.py:{function.__code__.co_firstlineno},"):
        mapped(form, function, **BATCH)


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("pandas", lambda frame: relabeled(frame.assign(y=frame.x).sort_values("x"), frame)),
        ("pandas", lambda frame: frame.set_index("n").x[::-1]),
        ("pandas", lambda frame: frame.assign(y=frame.x, n=frame.n.values[::-1])[["n", "y"]]),
        ("pandas", lambda frame: frame.assign(y=frame.sort_values("n").groupby("flag").x.transform(lambda group: group))),
        ("pandas", lambda frame: frame.sort_values("n").x.sort_index().values),
        ("pandas", lambda frame: (frame.sort_values("n").x * 0).sort_index().values + frame.x),
        ("pandas", lambda frame: frame.sort_values("n").loc[frame.index].x),
        ("pandas", lambda frame: frame.sort_values("x").set_index("n").x.loc[frame.n]),
        ("pandas", lambda frame: relabeled(frame.sort_values("x", ignore_index=True), frame.sort_values("x")).x),
        ("pandas", lambda frame: frame[["n"]].merge(frame.sort_values("x")).x),
        ("pandas", lambda frame: frame.n.map(frame.groupby("n").x.sum())),
        ("pandas", lambda frame: pandas.Series(range(9)).rename_axis("n").loc[frame.x.values]),
        ("polars", lambda frame: frame.with_row_index().sort("n").sort("index")["x"]),
        ("polars", lambda frame: (1 - frame["flag"]) * 0 + frame["x"]),
    ],
)
@pytest.mark.filterwarnings("error")
def test_an_order_that_is_shown_or_restored_gets_no_warning(form, function):
    send = task(form, function, x=int, n=int, flag=int)
    assert send(**BATCH) == BATCH["x"]
    with pytest.MonkeyPatch.context() as patch:  # most calls are not observed
        patch.setattr("weir._row_order.matcher.can_report", lambda: False)
        assert send(**BATCH) == BATCH["x"]


@pytest.mark.filterwarnings("error")
def test_one_permuted_column_is_ambiguous_until_it_is_known_to_be_edited():
    send = task("numpy", lambda batch: {"x": -batch["x"], "y": batch["x"]}, x=int)
    with pytest.warns(match="'x' is returned in another order"):
        send(x=[1, -1])
    assert send(x=[1, 2]) == [1, 2]
    assert send(x=[1, -1]) == [1, -1]


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("numpy", lambda batch: {"a": batch["b"], "b": batch["a"], "y": batch["a"]}),
        ("numpy", lambda batch: {"a": -batch["a"], "b": -batch["b"], "y": batch["a"]}),
        ("pandas", lambda frame: pandas.DataFrame({"a": frame.b.values, "y": frame.a.values})),
        ("polars", lambda frame: frame.select(a="b", b="a", y="a")),
    ],
)
@pytest.mark.filterwarnings("ignore:the function reorders")
def test_swapped_columns_of_symmetric_data_are_not_a_reordering(form, function):
    with pytest.warns(match="a copy or a negation"):
        assert mapped(form, function, a=[1, 2, -1, -2], b=[2, 1, -2, -1]) == [1, 2, -1, -2]


MIRRORS = [
    ("numpy", lambda batch: {"a": 3 - batch["a"], "b": 4 - batch["b"], "y": batch["a"]}),
    ("pandas", lambda frame: pandas.DataFrame({"a": 3 - frame.a.values, "y": frame.a.values})),
    ("polars", lambda frame: frame.with_columns(a=3 - polars.col("a"), b=4 - polars.col("b"), y="a")[["a", "b", "y"]]),
]


@pytest.mark.parametrize(("form", "function"), MIRRORS)
def test_an_edit_that_maps_the_batch_onto_itself_gets_a_warning(form, function):
    with pytest.warns(match="'a' is returned in another order"):
        mapped(form, function, a=[1, 2], b=[0, 4])


@pytest.mark.parametrize(("form", "function"), MIRRORS)
@pytest.mark.filterwarnings("ignore:the function reorders")
def test_a_known_edit_is_not_taken_for_a_reordering(form, function):
    send = task(form, function, a=int, b=int)
    assert send(a=[5, 6], b=[8, 7]) == [5, 6]
    assert send(a=[1, 2], b=[0, 4]) == [1, 2]


@pytest.mark.parametrize(
    ("form", "function"),
    [
        ("pandas", lambda frame: frame.assign(y=frame.a).sort_values("b", ignore_index=True)),
        ("pandas", lambda frame: frame.merge(pandas.DataFrame({"b": [0, 4, 9], "y": [2, 1, 0]}), sort=True)),
        ("polars", lambda frame: frame.lazy().sort("b").with_columns(y="a").collect()),
        ("polars", lambda frame: frame[::-1].with_columns(y="a")),
        ("arrow", lambda batch: batch.append_column("y", batch["a"]).sort_by("b")),
    ],
)
@pytest.mark.filterwarnings("error")
def test_a_call_that_moves_rows_is_not_taken_for_an_edit(form, function):
    assert mapped(form, function, a=[1, 2], b=[4, 0]) == [1, 2]


@pytest.mark.filterwarnings("error")
def test_earlier_batches_decide_about_symmetric_data():
    sorts = task("polars", lambda frame: frame.sort("b").with_columns(y="a"), a=int, b=int)
    mirrors = task("numpy", lambda batch: {"a": 3 - batch["a"], "b": 3 - batch["b"], "y": batch["a"]}, a=int, b=int)
    for send in (sorts, mirrors):
        assert send(a=[5, 6], b=[8, 7]) == [5, 6]
        assert send(a=[1, 2], b=[2, 1]) == [1, 2]
        assert send(a=[0, 3], b=[2, 1]) == [0, 3]


def test_a_function_gets_one_call_with_a_plain_frame_and_a_debugger_keeps_tracing():
    def debugger(*_):
        return None

    def function(frame):
        calls.append((type(frame), frame.tier.tolist(), sys.gettrace() is debugger))
        return PRICES.loc[frame.tier]

    calls = []
    assert mapped("pandas", function, tier=[1, 0]) == [20, 10]
    assert sys.gettrace() is None
    sys.settrace(debugger)
    try:
        with pytest.warns(match="taken as labels"):
            assert mapped("pandas", function, tier=[1, 0]) == [20, 10]
    finally:
        sys.settrace(None)
    assert calls == [(pandas.DataFrame, [1, 0], False), (pandas.DataFrame, [1, 0], True)]


def test_a_job_warns_about_concurrent_functions_too(capsys):
    @weir.batch("pandas", awaited=int)
    async def awaited(frame):
        await asyncio.sleep(0)
        return frame.x[::-1].to_numpy()

    @weir.concurrent(2)
    @weir.batch("pandas", threaded=int)
    def threaded(frame):
        return frame.x[::-1].to_numpy()

    weir.from_rows({"x": range(300)}).map(awaited).map(threaded).collect(parallelism=1)
    printed = capsys.readouterr().err
    assert [printed.count(f"its result '{name}' does not show their order") for name in ("awaited", "threaded")] == [1, 1]


def test_few_calls_that_reorder_are_slowed_down_by_observation():
    observed = []
    send = task("pandas", lambda frame: observed.append(bool(sys.gettrace())) or frame.x[::-1], x=int)
    assert [send(x=[5, 6]) for _ in range(10)] == [[5, 6]] * 10
    assert observed == [True] * 2 + [False] * 8
