"""Serves the stateless Python operators. The requests are described in operators/rows/python/python_function.cpp."""

import array
from collections.abc import Callable
from typing import Any

from weir._calling.row_order import RowMatcher, column_names, with_row_numbers
from weir._data.columns import read_columns, write_column
from weir._rows import defensive_copy, is_one_result, rows_of, write_results
from weir._wire import InvalidResult, Part, Reader
from weir.batches import Batch
from weir.column_types import Columns
from weir.errors import _add_note

Answer = Callable[[Reader], list[Part]]


def _named_columns(result: Any, adds: Columns) -> Any:
    if isinstance(result, Batch):
        result = result.to_arrow()
    names = column_names(result)
    if names is None and len(adds) == 1:
        return dict.fromkeys(adds, result)
    if names is None:
        raise InvalidResult(f"the result must be a dict of columns, a table or a data frame, not {type(result).__name__}")
    for name in adds:
        if name not in names:
            raise InvalidResult(f"the result is missing the column '{name}'")
    return result


def batch_in_form(batch: Batch, form: str) -> Any:
    return batch if form == "numpy" else getattr(batch, f"to_{form}")()


class BatchConverter:
    """Converts the argument and the result of a batch function."""

    def __init__(self, kind: str, function: Any, form: str, adds: Columns) -> None:
        self._form, self._adds = form, adds
        self._matcher = RowMatcher(function, form, adds) if kind == "map" else None

    def argument(self, batch: Batch) -> Any:
        converted = batch_in_form(batch, self._form)
        return with_row_numbers(converted) if self._matcher and self._form == "pandas" else converted

    def encode(self, result: Any, batch: Batch) -> list[Part]:
        """Returns the size and the columns of the result."""
        result = _named_columns(result, self._adds)
        if self._matcher:
            result = self._matcher.in_input_order(result, batch)
        size = batch.size if self._matcher else len(result[next(iter(self._adds))])
        parts: list[Part] = [size]
        for name, type_ in self._adds.items():
            write_column(parts, name, type_, result[name], size)
        return parts


def serve_batches(kind: str, function: Any, form: str, reads: Columns, adds: Columns) -> Answer:
    converter = BatchConverter(kind, function, form, adds)

    def answer(request: Reader) -> list[Part]:
        size = request.number()
        batch = Batch(read_columns(request, reads, size), size)
        return ["ok", *converter.encode(function(converter.argument(batch)), batch)]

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
