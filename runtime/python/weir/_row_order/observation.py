"""Follows the order of the rows through one call of a function, by comparing the values that go into and come out of its library calls."""

import re
from typing import Any

import numpy as np

from weir._row_order.evidence import (
    Pairing,
    columns_in,
    equals_an_input,
    has_row_numbers,
    is_pandas,
    labels_of,
    levels_in,
    moves_rows,
    order_by_index,
    pair_rows,
    pair_with_batch,
)
from weir._row_order.library_calls import LibraryCall, is_library
from weir.batches import Batch

_MAX_VALUES = 200  # a function that produces more has a loop, and to compare the whole batch in each round would take too long
# These calls of polars only build a query, so there are no values to compare.
_LAZY_REORDERINGS = ("LazyFrame.sort", "LazyFrame.reverse", "Expr.sort", "Expr.sort_by", "Expr.reverse", "Expr.shuffle")
# Calls that move whole rows. Any other call that returns permuted input columns may have edited them.
_MOVES_ROWS = re.compile(r"sort|merge|join|take|gather|reverse|sample|reindex|pivot|GroupBy|__getitem__")


def _contents(value: Any) -> dict[Any, Any]:
    return columns_in(value) or {"": value}


def _permutes(source: Any, value: Any) -> bool:
    pairing = pair_rows(_contents(source), _contents(value))
    if not pairing or not pairing.moved:
        return False
    if is_pandas(value) or columns_in(value):
        return True
    return not np.array_equal(value, np.asarray(source) == 0)  # the negation of a mask can look like a permutation of it


class Observation:
    """A value is reordered if it shows that, or if it is made from a reordered value by a call that does not restore the order."""

    def __init__(self, batch: Batch) -> None:
        self.has_reordered = False
        self.reordered_at = ""  # the file and line that reordered the rows, unless the function has restored their order since
        self.is_certain = False  # whether a call has moved whole rows, which an edit of columns cannot explain
        self.is_renumbered = False  # whether the reordered rows have got an index that does not lead back to the batch
        self._batch = batch
        self._reordered: list[Any] = []
        self._lookups: list[Any] = []  # the keys of each
        self._has_lazy_reordering = False
        self._values = 0

    def is_lookup(self, value: Any) -> bool:
        """True if the value's index has the keys of a lookup."""
        return is_pandas(value) and not has_row_numbers(value) and any(np.array_equal(labels_of(value), each) for each in self._lookups)

    def on_call(self, call: LibraryCall) -> bool:
        name, arguments, result, place = call
        self._has_lazy_reordering |= name in _LAZY_REORDERINGS
        if arguments and is_library(type(arguments[0]).__module__) and not is_pandas(arguments[0]):
            arguments[0] = getattr(arguments[0], "obj", arguments[0])  # the frame behind `.loc` or a groupby
        value = arguments[0] if result is None and arguments else result  # such a method works in place
        if self._has_rows(value):
            self._values += 1
            self._follow(name, value, [each for each in arguments if each is not value], place)
        return self._values < _MAX_VALUES

    def _has_rows(self, value: Any) -> bool:
        """True for a frame or a column of the batch's length."""
        kind = type(value)
        is_data = is_library(kind.__module__) and hasattr(kind, "filter") and (hasattr(kind, "shape") or hasattr(kind, "to_pylist"))
        return is_data and len(value) == self._batch.size

    def _is_reordered(self, value: Any) -> bool:
        if any(value is each for each in self._reordered):
            return True
        return bool(self.reordered_at) and moves_rows(order_by_index(value, self._batch)) and not self.is_lookup(value)

    def _follow(self, name: str, value: Any, arguments: list[Any], place: str) -> None:
        sources = list(filter(self._has_rows, arguments))
        reordered = list(filter(self._is_reordered, [*sources, value]))
        keeps_index = is_pandas(value) and bool(sources) and is_pandas(sources[0]) and value.index.is_(sources[0].index)
        if not reordered and (keeps_index or self.is_lookup(value)):
            return
        order, columns = order_by_index(value, self._batch), levels_in(value) | columns_in(value)
        pairing = pair_with_batch(self._batch, columns)
        if has_row_numbers(value) and order is not None:  # the columns overrule these only after a reordering; otherwise they were edited
            has_moved = moves_rows(order) or bool(reordered and pairing and pairing.moved)
        elif self._follow_lookup(value, arguments, pairing):
            return
        elif pairing:
            has_moved = bool(pairing.moved)
        else:  # the function has dropped or edited the input columns
            has_moved = self._has_lazy_reordering or bool(sources and not reordered and _permutes(sources[0], value))
        if has_moved and not reordered and (self._has_lazy_reordering or (pairing and _MOVES_ROWS.search(name))):
            self.is_certain = True
        self.is_certain |= has_row_numbers(value) and moves_rows(order)
        self._has_lazy_reordering = False

        if has_moved:
            self.has_reordered, self.reordered_at = True, self.reordered_at or place
        elif not reordered:
            return
        elif not moves_rows(order) and self._restores(value, sources, reordered, pairing):
            self.reordered_at = ""
            self._reordered = [each for each in self._reordered if each is not value]
            return
        self._reordered.append(value)
        if order is not None and (pairing or not moves_rows(order) or has_row_numbers(value)):  # then the index can be checked
            remaining = pair_with_batch(self._batch, columns, order)
            self.is_renumbered = not moves_rows(order) or bool(remaining and remaining.moved)

    def _restores(self, value: Any, sources: list[Any], reordered: list[Any], pairing: Pairing | None) -> bool:
        """Decides about a value that is made from reordered ones, but does not show that. It may merely have got a new index."""
        first = reordered[0]
        if pairing and (first is value or columns_in(first).keys() & self._batch._columns.keys()):  # as by a join or another sort
            return True
        order = None if self.is_renumbered else order_by_index(first, self._batch)
        if not moves_rows(order) and not levels_in(first):
            return False
        if pairing or len(sources) > len(reordered):  # pandas has aligned it by its index, as in an assignment
            return True
        by_index = pair_rows(_contents(value), _contents(first), order) if moves_rows(order) else None
        return bool(by_index and not by_index.moved)

    def _follow_lookup(self, value: Any, arguments: list[Any], pairing: Pairing | None) -> bool:
        """Returns True if an argument has become the index of the result, as in `prices.loc[keys]`, other than to reorder the batch."""
        if not is_pandas(value) or not arguments or not is_pandas(arguments[0]):
            return False
        labels, is_named = labels_of(value), value.index.name is not None
        keys = next((each for each in arguments[1:] if hasattr(each, "__len__") and np.array_equal(each, labels)), None)
        if keys is None or (not is_named and np.array_equal(labels, np.arange(self._batch.size))):
            return False
        by_input = (is_named or is_pandas(keys)) and not self._is_reordered(keys) and equals_an_input(labels, self._batch)
        if pairing and pairing.moved and not by_input:
            return False
        self._lookups.append(labels)
        if by_input and self._is_reordered(arguments[0]):
            self.reordered_at = ""
        return True
