"""Serves the stateless Python operators. The requests are described in operators/rows/python/python_function.cpp."""

import array
from collections.abc import Callable
from typing import Any

import numpy as np

from weir._columns import read_columns, write_column
from weir._rows import defensive_copy, is_one_result, rows_of, write_results
from weir._wire import InvalidResult, Part, Reader
from weir.batches import Batch
from weir.column_types import Columns
from weir.errors import _add_note

Answer = Callable[[Reader], list[Part]]


def _named_columns(result: Any, adds: Columns) -> Any:
    if isinstance(result, Batch):
        result = result.to_arrow()
    names = result if isinstance(result, dict) else getattr(result, "column_names", getattr(result, "columns", None))
    if names is None and len(adds) == 1:
        return dict.fromkeys(adds, result)
    if names is None:
        raise InvalidResult(f"the result must be a dict of columns, a table or a data frame, not {type(result).__name__}")
    for name in adds:
        if name not in names:
            raise InvalidResult(f"the result is missing the column '{name}'")
    return result


def _by_index(values: Any) -> Any:
    """Restores the input order after a pandas sort or groupby, using the row numbers that remain in the index."""
    if not hasattr(values, "iloc"):
        return values
    numbers = values.index.get_level_values(-1).to_numpy()
    if numbers.dtype.kind != "i":
        return values
    order = np.argsort(numbers)
    return values.iloc[order] if np.array_equal(numbers[order], np.arange(len(order))) else values


def batch_in_form(batch: Batch, form: str) -> Any:
    return batch if form == "numpy" else getattr(batch, f"to_{form}")()


def encode_batch_result(kind: str, result: Any, adds: Columns, size: int) -> list[Part]:
    """Returns the size and the columns of the result for a batch of `size` rows."""
    result = _named_columns(result, adds)
    if kind == "transform":
        size = len(result[next(iter(adds))])
    parts: list[Part] = [size]
    for name, type_ in adds.items():
        write_column(parts, name, type_, _by_index(result[name]) if kind == "map" else result[name], size)
    return parts


def serve_batches(kind: str, function: Any, form: str, reads: Columns, adds: Columns) -> Answer:
    def answer(request: Reader) -> list[Part]:
        size = request.number()
        batch = Batch(read_columns(request, reads, size), size)
        return ["ok", *encode_batch_result(kind, function(batch_in_form(batch, form)), adds, size)]

    return answer


def serve_rows(kind: str, function: Any, reads: Columns, adds: Columns) -> Answer:
    def answer(request: Reader) -> list[Part]:
        size = request.number()
        rows = rows_of(read_columns(request, reads, size), size)
        results: list[Any] = []
        sources = array.array("I")
        for number, row in enumerate(rows):
            try:
                if kind == "map":
                    results.append(defensive_copy(function(row)))
                elif (given := function(row)) is not None:
                    results.extend(map(defensive_copy, (given,) if is_one_result(given) else given))
                    sources.extend([number] * (len(results) - len(sources)))
            except Exception as error:
                _add_note(error, f"Input row: {row!r:.500}")
                raise
        parts: list[Part] = ["ok", len(results)] if kind == "map" else ["ok", len(results), sources]
        write_results(parts, results, adds)
        return parts

    return answer
