"""Matches the values that a batch function returns with the rows of its batch, which the function may have reordered.

There are two kinds of evidence: the row numbers in a pandas index, and input columns that the result includes. Without either, values
are matched by position.
"""

import contextlib
import functools
import warnings
from typing import Any

import numpy as np

from weir._shipping.references import names_used_by
from weir._wire import InvalidResult
from weir.batches import Batch
from weir.column_types import Columns

# An index can hold row numbers or labels, such as the ids in `prices.loc[frame["tier"]]`, and the values do not tell which. So row numbers
# get C's `long long`, which behaves like the usual int64, a `long`, but remains distinguishable while pandas reorders it.
_ROW_NUMBER = np.dtype(np.longlong)
_REORDERING = {"sort_values", "sort_index", "argsort", "lexsort", "groupby", "concat", "sample", "nlargest", "nsmallest"}
# These build a new index, which is a plain int64.
_RENUMBERING = {"merge", "merge_asof", "join", "reset_index", "set_index", "droplevel", "get_level_values", "rolling", "expanding", "ewm"}
_RENUMBERING |= {"apply", "concat", "stack", "Series", "DataFrame", "to_pandas"}


def with_row_numbers(frame: Any) -> Any:
    frame.index = np.arange(len(frame)).view(_ROW_NUMBER)
    return frame


def column_names(result: Any) -> Any:
    """Returns None if the result is a single array."""
    return result if isinstance(result, dict) else getattr(result, "column_names", getattr(result, "columns", None))


def _inverse(labels: Any) -> Any:
    """Returns the position of each row number, or None if the labels are not a permutation of the row numbers."""
    if labels.dtype.kind != "i":
        return None
    order = np.argsort(labels, kind="stable")
    return order if np.array_equal(labels[order], np.arange(len(order))) else None


class RowMatcher:
    """Serves one function of one task."""

    def __init__(self, function: Any, adds: Columns) -> None:
        self._function, self._adds = function, adds
        self._labeled: set[str] = set()  # the columns whose index has held something other than row numbers

    def in_input_order(self, result: Any, batch: Batch) -> dict[str, Any]:
        """Returns the added columns. Raises InvalidResult."""
        inputs = {name: result[name] for name in column_names(result) if name in batch._columns and name not in self._adds}
        return {name: self._matched(name, result[name], inputs, batch) for name in self._adds}

    def _matched(self, name: str, values: Any, inputs: dict[str, Any], batch: Batch) -> Any:
        if batch.size < 2 or not hasattr(values, "__len__") or len(values) != batch.size:  # write_column() reports a wrong length
            return values
        order = None
        if hasattr(values, "iloc"):
            index = values.index
            labels = index.get_level_values(-1).to_numpy()
            order = None if index.names[-1] in batch._columns else _inverse(labels)
            if order is None:
                self._labeled.add(name)
            elif labels.dtype.char == _ROW_NUMBER.char:
                return values.iloc[order]
            elif np.array_equal(order, np.arange(batch.size)) or not self._are_row_numbers(name, labels, batch):
                order = None
            if (levels := [level for level in index.names if level in batch._columns]) and self._names & _REORDERING:
                inputs = {level: index.get_level_values(level) for level in levels} | inputs
        values = values if order is None else values.iloc[order]
        if not inputs:
            return values
        from weir._data import arrow

        with contextlib.suppress(*arrow.CONVERSION_ERRORS):  # write_column() reports them
            values = arrow.array_of(values, self._adds[name])
            return _by_input_columns(name, values, _comparable(inputs, order, batch), batch)
        return values

    @functools.cached_property
    def _names(self) -> set[str]:
        return names_used_by(self._function)

    def _are_row_numbers(self, name: str, labels: Any, batch: Batch) -> bool:
        """Decides about a permutation that does not stem from the batch's index.

        It can hold row numbers only if the function both builds a new index and reorders rows. The code decides, so that all batches are
        treated alike, and a warning tells if the data suggests the opposite.
        """
        if name in self._labeled:
            return False
        are_row_numbers = bool(self._names & _RENUMBERING and self._names & _REORDERING)
        integers = (batch[each] for each, column in batch._columns.items() if column._type.kind.endswith("INT"))
        if are_row_numbers == any(np.array_equal(column, labels) for column in integers):
            warnings.warn(
                f"the index of the result '{name}' is ambiguous, and is taken as {'row numbers' if are_row_numbers else 'labels'}; "
                "return result.to_numpy() to match by position, or result.sort_index() to match by the index",
                stacklevel=1,
            )
        return are_row_numbers


def _comparable(inputs: dict[str, Any], order: Any, batch: Batch) -> list[tuple[Any, Any]]:
    """Pairs the input columns with the returned ones, as Arrow arrays. Leaves out those that are nested or have got another type."""
    import pyarrow as pa

    from weir._data import arrow

    pairs = []
    for name, values in inputs.items():
        given = batch._columns[name].arrow()
        with contextlib.suppress(*arrow.CONVERSION_ERRORS):
            if not pa.types.is_nested(given.type) and len(values) == len(given):
                returned = arrow.untyped_array(values).cast(given.type)
                pairs.append((given, returned if order is None else returned.take(order)))
    return pairs


def _codes(given: Any, returned: Any) -> Any:
    """Returns two rows of integers, which are equal where the values are. NaN equals NULL, because pandas does not distinguish them."""
    import pyarrow as pa

    both = pa.concat_arrays([given, returned])
    codes = both.dictionary_encode(null_encoding="encode").indices.to_numpy()
    return np.where(both.is_null(nan_is_null=True).to_numpy(zero_copy_only=False), -1, codes).reshape(2, -1)


def _by_input_columns(name: str, values: Any, pairs: list[tuple[Any, Any]], batch: Batch) -> Any:
    """Undoes a reordering that the returned input columns show. A column whose values the function has edited is no evidence."""
    if all(given.equals(returned) for given, returned in pairs):
        return values
    kept = [codes for codes in (_codes(*pair) for pair in pairs) if np.array_equal(*np.sort(codes))]
    if all(np.array_equal(*codes) for codes in kept):
        return values
    given, returned = np.stack(kept, axis=1)
    given_order, returned_order = np.lexsort(given), np.lexsort(returned)
    keys = given[:, given_order]
    if not np.array_equal(keys, returned[:, returned_order]):  # the columns have not moved together, so one was edited
        return values
    values = values.take(returned_order)
    ties = np.flatnonzero((keys[:, 1:] == keys[:, :-1]).all(axis=0))
    if len(kept) < len(batch) and not values.take(ties).equals(values.take(ties + 1)):
        raise InvalidResult(
            f"the function has reordered the rows, and the input columns that it returns do not identify the row of each '{name}'; "
            "return all input columns unchanged, restore the order, or use flat_map"
        )
    return values.take(np.argsort(given_order))
