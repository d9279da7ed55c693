"""Puts the values of a batch function into the order of its input, or says why that is not certain.

A result shows its order through a pandas index or through input columns. That evidence can be missing, as after `.to_numpy()`, or
misleading, as in a lookup. So a sample of the calls is observed, to learn what the function does to its rows. The function is never called
an extra time or with other rows, because it may have side effects.
"""

import contextlib
import warnings
from typing import Any

from weir._data.fields import column_names
from weir._row_order.evidence import (
    Pairing,
    copies_an_input,
    equals_an_input,
    has_row_numbers,
    is_pandas,
    labels_of,
    levels_in,
    moves_rows,
    order_by_index,
    pair_with_batch,
    with_row_numbers,
)
from weir._row_order.library_calls import can_report
from weir._row_order.observation import Observation
from weir._row_order.sampling import Sampling
from weir._wire import InvalidResult
from weir.batches import Batch
from weir.column_types import Columns


class RowMatcher:
    """Serves one function of one task."""

    def __init__(self, adds: Columns) -> None:
        self._adds = adds
        self._sampling = Sampling()
        self._reorders = False
        self._is_certain = False  # that it reorders, and does not merely edit columns into a permutation
        self._has_paired = False  # whether input columns have come back in another order that no swap explains
        self._labeled: set[str] = set()  # the results whose index has the keys of a lookup
        self._edited: set[str] = set()  # the input columns that have come back with other values
        self._warned: set[str] = set()

    def numbered(self, argument: Any) -> Any:
        return with_row_numbers(argument) if is_pandas(argument) else argument

    def observation_of(self, batch: Batch) -> Observation | None:
        """Returns None unless the call for this batch is in the sample."""
        return Observation(batch) if can_report() and self._sampling.selects(batch.size) else None

    def in_input_order(self, result: Any, batch: Batch, seen: Observation | None) -> dict[str, Any]:
        """Returns the added columns. Raises InvalidResult."""
        if seen and seen.has_reordered and batch.size > 1:
            self._sampling.count_reordering()
            self._reorders |= bool(seen.reordered_at)
            self._is_certain |= bool(seen.reordered_at) and seen.is_certain
        inputs = {name: result[name] for name in column_names(result) if name in batch._columns and name not in self._adds}
        return {name: self._matched(name, result[name], inputs, batch, seen) for name in self._adds}

    def _matched(self, name: str, values: Any, inputs: dict[str, Any], batch: Batch, seen: Observation | None) -> Any:
        if batch.size < 2 or not hasattr(values, "__len__") or len(values) != batch.size:  # write_column() reports a wrong length
            return values
        if seen and seen.is_lookup(values):
            self._labeled.add(name)
        elif seen and seen.reordered_at:
            self._labeled.discard(name)
        order = self._order_by_index(name, values, batch, seen)
        if not self._reorders and order is None and (name in self._labeled or has_row_numbers(values)):
            return values
        pairing = self._pairing(name, values, levels_in(values) | inputs, order, batch)
        if order is not None:
            values = values.iloc[order]
        if pairing and pairing.moved:
            return self._paired(name, values, pairing, batch)
        if seen and seen.reordered_at and (order is None or (seen.is_renumbered and not pairing)):
            self._warn(
                f"the function reorders its rows at {seen.reordered_at}, and its result '{name}' does not show their order, so values may "
                "reach the wrong rows; return the reordered frame with its input columns unchanged"
            )
        return values

    def _order_by_index(self, name: str, values: Any, batch: Batch, seen: Observation | None) -> Any:
        """Returns None unless the index has the row numbers in another order."""
        if not moves_rows(order := order_by_index(values, batch)):
            return None
        if has_row_numbers(values):
            return order
        if name in self._labeled:
            return None
        if self._reorders:
            return order
        has_labels = not seen and equals_an_input(labels_of(values), batch)
        self._warn(
            f"the index of the result '{name}' is ambiguous, and is taken as {'labels' if has_labels else 'row numbers'}; "
            "return result.to_numpy() to match by position, or result.sort_index() to match by the index"
        )
        return None if has_labels else order

    def _pairing(self, name: str, values: Any, inputs: dict[str, Any], order: Any, batch: Batch) -> Pairing | None:
        pairing = pair_with_batch(batch, inputs, order)
        self._edited |= inputs.keys() - set(pairing.columns if pairing else ())
        if not pairing or not pairing.moved:
            return pairing
        if not self._has_paired:
            # In symmetric data, such as edges in both directions, a swap or a negation of columns looks like a reordering.
            is_edited = self._edited.issuperset(pairing.moved)
            if all(copies_an_input(inputs[column], batch, order) for column in pairing.moved):
                if not is_edited:
                    self._warn(
                        f"the column '{pairing.moved[0]}' is returned in another order, or is a copy or a negation of an input column; "
                        f"'{name}' is taken not to be reordered; leave edited columns out of the result, or restore the order of the rows"
                    )
                return None
            if is_edited and not self._is_certain:
                return None
            self._has_paired = True
        if not self._is_certain or (len(pairing.moved) == 1 and not is_pandas(values)):
            # An edit can permute columns, as a negation does to 1 and -1. For a single column, only a pandas index rules that out.
            if len(pairing.moved) == 1 and pairing.moved[0] in self._edited:
                return None
            self._warn(
                f"the column '{pairing.moved[0]}' is returned in another order, and '{name}' is taken to be in that order too; "
                "if the function has only edited that column, leave it out of the result"
            )
        return pairing

    def _paired(self, name: str, values: Any, pairing: Pairing, batch: Batch) -> Any:
        from weir._data import arrow

        with contextlib.suppress(*arrow.CONVERSION_ERRORS):  # write_column() reports them
            array = arrow.array_of(values, self._adds[name])
            # Rows with equal keys are interchangeable only if they are equal in all columns, or have equal results.
            if len(pairing.columns) < len(batch) and not array.take(pairing.ties[0]).equals(array.take(pairing.ties[1])):
                raise InvalidResult(
                    f"the function has reordered the rows, and the input columns that it returns do not identify the row of each '{name}'; "
                    "return all input columns unchanged, restore the order, or use flat_map"
                )
            return array.take(pairing.order)
        return values

    def _warn(self, message: str) -> None:
        """Python would repeat a warning whenever a library changes the filters, which pandas does in many calls."""
        if message not in self._warned:
            self._warned.add(message)
            warnings.warn(message, stacklevel=1)
