"""Serves the stateless Python operators. The requests are described in operators/rows/python/python_function.cpp."""

import array
import contextlib
from collections.abc import Callable
from typing import Any

from weir._data.columns import read_columns, write_column
from weir._data.fields import column_names
from weir._row_order.library_calls import reported_to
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

    def __init__(self, kind: str, form: str, adds: Columns) -> None:
        from weir._row_order.matcher import RowMatcher  # it imports NumPy, which row functions do not need

        self._form, self._adds = form, adds
        self._matcher = RowMatcher(adds) if kind == "map" else None
        self._observations: dict[int, Any] = {}  # of the unfinished calls, by the id of their batch

    def argument(self, batch: Batch) -> Any:
        converted = batch_in_form(batch, self._form)
        return self._matcher.numbered(converted) if self._matcher else converted

    def calling(self, batch: Batch) -> contextlib.AbstractContextManager[None]:
        """The context in which to call the function."""
        seen = self._observations[id(batch)] = self._matcher.observation_of(batch) if self._matcher else None
        return reported_to(seen.on_call) if seen else contextlib.nullcontext()

    def encode(self, result: Any, batch: Batch) -> list[Part]:
        """Returns the size and the columns of the result."""
        result, seen = _named_columns(result, self._adds), self._observations.pop(id(batch), None)
        if self._matcher:
            result = self._matcher.in_input_order(result, batch, seen)
        size = batch.size if self._matcher else len(result[next(iter(self._adds))])
        parts: list[Part] = [size]
        for name, type_ in self._adds.items():
            write_column(parts, name, type_, result[name], size)
        return parts


def serve_batches(kind: str, function: Any, form: str, reads: Columns, adds: Columns) -> Answer:
    converter = BatchConverter(kind, form, adds)

    def answer(request: Reader) -> list[Part]:
        size = request.number()
        batch = Batch(read_columns(request, reads, size), size)
        argument = converter.argument(batch)
        with converter.calling(batch):
            result = function(argument)
        return ["ok", *converter.encode(result, batch)]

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
