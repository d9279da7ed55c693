"""Columns that are inferred from files, rows and annotations."""

import dataclasses
import datetime
import enum
import gzip
import typing
import uuid
from collections.abc import Iterator

import numpy
import pandas
import polars
import pytest

import weir

NOON = datetime.datetime(2025, 5, 6, 12)


@dataclasses.dataclass(slots=True)
class Tags:
    tags: list[str]


@dataclasses.dataclass(slots=True)
class Visit:
    id: uuid.UUID
    took: datetime.timedelta
    at: weir.Time | None
    inner: Tags


def test_columns_of_files(tmp_path):
    text = 'n,x,zip,ok,day,at,huge,none\n1,1,007,True,2025-05-06,2025-05-06 12:00:00,12345678901234567890123,\n,2.5,"1",false,,,1,\n'
    (tmp_path / "a.csv.gz").write_bytes(gzip.compress(text.encode()))
    first = {"n": 1, "x": 1.0, "zip": "007", "ok": True, "day": NOON.date(), "at": NOON, "huge": "12345678901234567890123", "none": None}
    assert repr(weir.source("in", weir.Csv(tmp_path)).head(1)) == repr([first])
    (tmp_path / "a.json").write_text('{"a": {"b": [1, 2.5]}, "mixed": 1}\n{"at": "2025-05-06T14:00:00+02:00", "mixed": "x"}\n')
    assert weir.source("in", weir.JsonFile(tmp_path / "*.json")).collect() == [
        {"a": {"b": [1.0, 2.5]}, "mixed": "1", "at": None},
        {"a": None, "mixed": "x", "at": NOON.replace(tzinfo=datetime.UTC)},
    ]
    pandas.DataFrame([first]).drop(columns="none").to_parquet(tmp_path / "a.parquet")
    assert weir.source("in", weir.Parquet(tmp_path / "a.parquet")).collect()[0] | {"none": None} == first


def test_files_that_do_not_fit_are_reported(tmp_path):
    with pytest.raises(weir.PipelineError, match="needs columns"):
        weir.source("in", weir.Csv(tmp_path))
    (tmp_path / "a.csv").write_text("n\n" + "1\n" * 20_000 + "1.5\n")
    with pytest.raises(weir.PipelineError, match="cannot be inferred"):
        weir.source("in", weir.JsonFile(tmp_path))
    with pytest.raises(weir.JobFailed, match="'1.5' is not a valid BIGINT"):
        weir.source("in", weir.Csv(tmp_path)).collect()


def test_columns_of_objects_and_frames():
    visit = Visit(uuid.UUID(int=5), datetime.timedelta(days=400, milliseconds=1), NOON, Tags(["a"]))
    wanted = [dataclasses.asdict(visit) | {"id": str(visit.id)}]
    assert weir.from_rows([visit]).collect() == wanted
    assert weir.from_rows([visit], took=datetime.timedelta).map(lambda row: visit, **weir.schema(Visit)).collect() == wanted
    assert weir.from_rows([{"id": visit.id, "x": numpy.float16(0.5)}]).collect() == [{"id": str(visit.id), "x": 0.5}]
    frame = polars.DataFrame({"c": ["b", None], "e": ["x", "y"]}, {"c": polars.Categorical, "e": polars.Enum(["y", "x"])})
    assert weir.from_rows(frame).collect() == frame.to_dicts()


def test_columns_of_annotations():
    class Word(typing.NamedTuple):
        word: str
        size: int

    def tagged(row: weir.Row) -> "Tags | None":
        return Tags(row.line.split())

    def words(row: weir.Row) -> Iterator[Word]:
        yield from (Word(word, len(word)) for word in row.tags)

    def letters(row: weir.Row) -> list[str]:
        return list(row.word)

    rows = weir.from_rows([{"line": "ab"}]).map(tagged).flat_map(words).map(letters)
    assert rows.collect() == [{"line": "ab", "tags": ["ab"], "word": "ab", "size": 2, "letters": ["a", "b"]}]
    assert str(rows.flat_map(letters).columns["letters"]) == "STRING"
    with pytest.raises(weir.PipelineError, match="declare the columns"):
        rows.map(lambda row: 1)


def test_enums_new_types_and_other_collections():
    Level, Id = enum.Enum("Level", {"HIGH": 2}), typing.NewType("Id", int)
    Id.__module__ = "__main__"

    class Result(typing.NamedTuple):
        level: Level
        id: Id
        levels: set[Level]
        point: tuple[float, ...]

    def rate(row) -> Result:
        return Result(Level(row.level), Id(7), {Level.HIGH}, (1, 2))

    rows = weir.from_rows([{"level": Level.HIGH}]).map(rate).filter(weir.col.level == Level.HIGH).collect(parallelism=1)
    assert rows == [{"level": 2, "id": 7, "levels": [2], "point": [1.0, 2.0]}]


TOWNS = "id,town\n9,Malmö\n10,Lund\n"


@pytest.mark.filterwarnings("ignore:.*taken as the header")
@pytest.mark.parametrize(
    "content",
    [
        *(TOWNS.replace(",", delimiter) for delimiter in (";", "\t", "|", ", ")),
        *(above + TOWNS for above in ("\n", "sep=,\n", "Towns\n\n", "Towns,\n,\n")),
        "Towns, by size\n\n" + TOWNS.replace(",", ";"),
        TOWNS + "  \n",
        TOWNS.replace("\n", "\r"),
        TOWNS.encode("utf-16"),
    ],
)
def test_csv_files_of_spreadsheets(tmp_path, content):
    (tmp_path / "a.csv").write_bytes(content.encode() if isinstance(content, str) else content)
    towns = weir.source("in", weir.Csv(tmp_path))
    assert towns.collect(parallelism=1) == [{"id": 9, "town": "Malmö"}, {"id": 10, "town": "Lund"}]
    assert weir.sql("SELECT COUNT(*) AS n FROM t", t=towns).collect(parallelism=1) == [{"n": 2}]


def test_guesses_about_a_csv_file_are_cautious_and_reported(tmp_path):
    def names(text, options=()):
        (tmp_path / "a.csv").write_text(text)
        return list(weir.source("in", weir.Csv(tmp_path).with_options(dict(options))).columns)

    assert names("tags\nred;green\nblue;red\n") == ["tags"]
    assert names("id;price\n1;2,5\n") == ["id", "price"]
    assert names("a;b\n1;2\n", {"csv.field-delimiter": ","}) == ["a;b"]
    with pytest.warns(match="a.csv:2: this line is taken as the header"):
        assert names("Towns\n" + TOWNS) == ["id", "town"]
    with pytest.warns(match="column 3 is not read"):
        assert names("a,b,\nx,y,z\n") == ["a", "b"]
    with pytest.raises(weir.PipelineError, match="fewer fields than the rows"):
        names("a,b\n1,2,3\n")


def test_json_arrays_and_encodings(tmp_path):
    (tmp_path / "a.json").write_text('[{"a b": 1}, {"c": {"d`": [true]}}]\n', "utf-16")
    assert weir.source("in", weir.JsonFile(tmp_path)).collect() == [{"a b": 1, "c": None}, {"a b": None, "c": {"d`": [True]}}]
