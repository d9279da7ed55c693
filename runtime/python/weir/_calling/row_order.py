"""Matches the values that a batch function returns with the rows of its batch, which the function may have reordered.

There are two kinds of evidence: the row numbers in a pandas index, and input columns that the result includes. Without either, values
are matched by position.
"""

import contextlib
import functools
import warnings
from typing import Any

import numpy as np

from weir._shipping.references import names_used_by, own_names
from weir.batches import Batch
from weir.column_types import Columns

# An index can hold row numbers or labels, such as the ids in `prices.loc[frame["tier"]]`, and the values do not tell which. So row numbers
# get C's `long long`, which behaves like the usual int64, a `long`, but remains distinguishable while pandas reorders it.
_ROW_NUMBER = np.dtype(np.longlong)
# Functions and methods, by their effect on a frame. A new index is a plain int64.
_SORTING = {"pandas": "sort_values", "arrow": "sort_by", "polars": "sort"}
_RESTORING = {"sort_index", "reindex", "with_row_index"}
_REORDERING = {"sort_values", "sort_index", "sorted", "reversed", "argsort", "lexsort", "sample", "nlargest", "nsmallest"}
_REORDERING |= {"groupby", "concat", "pivot", "pivot_table"}
_RENUMBERING = {"merge", "merge_asof", "join", "reset_index", "set_index", "reindex", "droplevel", "get_level_values"}
_RENUMBERING |= {"rolling", "expanding", "ewm", "apply", "concat", "stack", "Series", "DataFrame", "to_pandas"}
_LOOKING_UP = {"loc", "iloc", "take", "reindex"}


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

    def __init__(self, function: Any, form: str, adds: Columns) -> None:
        self._function, self._adds = function, adds
        names = own_names(function)
        self._sorts = _SORTING.get(form) in names and names.isdisjoint(_RESTORING)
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
            inputs = self._inputs_in_index(values.index, batch) | inputs
            labels = values.index.get_level_values(-1).to_numpy()
            order = None if values.index.names[-1] in batch._columns else self._order_by_index(name, labels, batch)
            if order is not None:
                values = values.iloc[order]
                if labels.dtype.char == _ROW_NUMBER.char:
                    return values
        if inputs:
            from weir._calling import returned_inputs  # these import pyarrow
            from weir._data import arrow

            with contextlib.suppress(*arrow.CONVERSION_ERRORS):  # write_column() reports them
                values = arrow.array_of(values, self._adds[name])
                if (matched := returned_inputs.in_input_order(name, values, inputs, order, batch)) is not None:
                    return matched
        if order is None and self._sorts:
            warnings.warn(
                f"the function sorts, but its result '{name}' can be matched with the rows only by position; "
                "if it sorts its batch, return the input columns too, unchanged",
                stacklevel=1,
            )
        return values

    @functools.cached_property
    def _names(self) -> set[str]:
        return names_used_by(self._function)

    def _inputs_in_index(self, index: Any, batch: Batch) -> dict[str, Any]:
        """Unless the function reorders, such a level is the key of a lookup table that only has the same name."""
        return {name: index.get_level_values(name) for name in index.names if name in batch._columns and self._names & _REORDERING}

    def _order_by_index(self, name: str, labels: Any, batch: Batch) -> Any:
        """Returns the position of each row in the result, or None if the index does not tell."""
        order = _inverse(labels)
        if order is None:
            self._labeled.add(name)
        elif labels.dtype.char == _ROW_NUMBER.char:
            return order
        is_default_index = np.array_equal(order, np.arange(batch.size))
        return order if name not in self._labeled and not is_default_index and self._are_row_numbers(name, labels, batch) else None

    def _are_row_numbers(self, name: str, labels: Any, batch: Batch) -> bool:
        """Decides about a permutation that does not stem from the batch's index. Three of four signs must speak for row numbers."""
        integers = (batch[each] for each, column in batch._columns.items() if column._type.kind.endswith("INT"))
        equals_input = any(np.array_equal(column, labels) for column in integers)
        renumbers, reorders, looks_up = (bool(self._names & names) for names in (_RENUMBERING, _REORDERING, _LOOKING_UP))
        signs = sum([not equals_input, renumbers, reorders, not looks_up])
        is_clear = signs <= 1 if equals_input else renumbers and reorders
        if not is_clear:
            warnings.warn(
                f"the index of the result '{name}' is ambiguous, and is taken as {'row numbers' if signs >= 3 else 'labels'}; "
                "return result.to_numpy() to match by position, or result.sort_index() to match by the index",
                stacklevel=1,
            )
        return signs >= 3
