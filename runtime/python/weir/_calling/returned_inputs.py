"""Undoes a reordering of rows that shows in the input columns which a batch function returns."""

import contextlib
from typing import Any

import numpy as np
import pyarrow as pa

from weir._data import arrow
from weir._wire import InvalidResult
from weir.batches import Batch


def _comparable(inputs: dict[str, Any], order: Any, batch: Batch) -> list[tuple[Any, Any]]:
    """Pairs the input columns with the returned ones, as Arrow arrays. Leaves out those that are nested or have got another type."""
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
    both = pa.concat_arrays([given, returned])
    codes = both.dictionary_encode(null_encoding="encode").indices.to_numpy()
    return np.where(both.is_null(nan_is_null=True).to_numpy(zero_copy_only=False), -1, codes).reshape(2, -1)


def in_input_order(name: str, values: Any, inputs: dict[str, Any], order: Any, batch: Batch) -> Any:
    """`order` is a permutation that has been applied to `values` but not to `inputs`, or None. Raises InvalidResult.

    A returned column is evidence only if it has the same values as the input. Sorting both sides by these columns pairs the rows.
    Returns None if there is no such column.
    """
    pairs = _comparable(inputs, order, batch)
    if pairs and all(given.equals(returned) for given, returned in pairs):
        return values
    kept = [codes for codes in (_codes(*pair) for pair in pairs) if np.array_equal(*np.sort(codes))]
    if not kept:
        return None
    if all(np.array_equal(*codes) for codes in kept):
        return values
    given, returned = np.stack(kept, axis=1)
    given_order, returned_order = np.lexsort(given), np.lexsort(returned)
    keys = given[:, given_order]
    if not np.array_equal(keys, returned[:, returned_order]):  # the columns have not moved together, so one was edited
        return values
    values = values.take(returned_order)
    # Rows with equal keys are interchangeable only if they are equal in all columns, or have equal results.
    ties = np.flatnonzero((keys[:, 1:] == keys[:, :-1]).all(axis=0))
    if len(kept) < len(batch) and not values.take(ties).equals(values.take(ties + 1)):
        raise InvalidResult(
            f"the function has reordered the rows, and the input columns that it returns do not identify the row of each '{name}'; "
            "return all input columns unchanged, restore the order, or use flat_map"
        )
    return values.take(np.argsort(given_order))
