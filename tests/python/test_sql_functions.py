"""Python functions in weir.sql()."""

import dataclasses
import statistics
from collections.abc import Iterator

import pytest

import weir

LINES = [{"author": "ann", "line": "to be or not"}, {"author": "bo", "line": "whether"}]


@dataclasses.dataclass
class Word:
    word: str
    place: int


def words(line: str) -> Iterator[Word]:
    return (Word(word, place) for place, word in enumerate(line.split()))


def letters(word: str) -> int:
    return len(word)


class Median:
    def create_accumulator(self):
        return []

    def accumulate(self, values, value):
        values.append(value)

    def get_value(self, values) -> float:
        return statistics.median(values)


def test_annotations_declare_all_three_kinds():
    query = "SELECT author, percentile(letters(word) + place) AS m FROM t, LATERAL TABLE(words(line)) GROUP BY author ORDER BY author"
    result = weir.sql(query, t=LINES, words=words, letters=letters, percentile=Median)
    assert result.collect() == [{"author": "ann", "m": 3.5}, {"author": "bo", "m": 7.0}]


def test_two_queries_share_a_decorated_function():
    twice = weir.udf(lambda values: values * 2, result_type=int, func_type="pandas")
    first = weir.sql("SELECT twice(x) AS x FROM t", t=[{"x": 1}, {"x": None}], twice=twice)
    assert weir.sql("SELECT twice(x) AS x FROM t", t=first, twice=twice).collect() == [{"x": 4}, {"x": None}]


def test_a_function_needs_a_result_type_and_a_name_of_its_own():
    with pytest.raises(weir.PipelineError, match="the function 'f': annotate its return type"):
        weir.sql("SELECT f(1)", f=lambda x: x)
    with pytest.raises(weir.PipelineError, match="rename one"):
        weir.sql("SELECT f(n) FROM t", t=weir.sql("SELECT f('a') AS n", f=letters), f=Median)
