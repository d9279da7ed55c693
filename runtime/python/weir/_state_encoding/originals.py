"""Values of keyed state that their declared type does not preserve: a deque in a List, a Counter in a Map, a datetime with a zone.

Results must not depend on when a key is evicted from Python or restored from a checkpoint. So such a value is also pickled, into one
additional value of its key, and is restored from there.

    originals := a pickled dict: (the attribute's name, its type in SQL) -> the pickled value
"""

import datetime
import decimal
import pickle
import struct
import warnings
from collections.abc import Collection
from typing import Any

from weir.column_types import ColumnType

ORIGINALS = "weir$originals"  # the name of that value in the engine
_CLASSES = {"BOOLEAN": bool, "DOUBLE": float, "STRING": str, "BYTES": bytes, "DATE": datetime.date}
_CLASSES |= dict.fromkeys(("TINYINT", "SMALLINT", "INT", "BIGINT"), int)


def are_preserved(values: Collection[Any], type_: ColumnType) -> bool:
    """True if all these values round-trip unchanged through a column of the type."""
    classes = set(map(type, values))
    if type(None) in classes:
        classes.remove(type(None))
        values = [value for value in values if value is not None]
    if not classes:
        return True
    match type_.kind:
        case "ARRAY":
            return classes == {list} and are_preserved([each for value in values for each in value], type_.element)
        case "MAP":
            keys, items = type_.element.fields.values()
            return (
                classes == {dict}
                and are_preserved([each for value in values for each in value], keys)
                and are_preserved([each for value in values for each in value.values()], items)
            )
        case "ROW":
            return classes == {type_.made_by or dict} and _are_fields_preserved(values, type_)
        case "TIMESTAMP":
            return classes == {datetime.datetime} and all(value.tzinfo is None for value in values)
        case "TIMESTAMP_LTZ":
            return classes == {datetime.datetime} and all(str(value.tzinfo) == "UTC" for value in values)
        case "TIME":
            return classes == {datetime.time} and all(value.tzinfo is None and value.microsecond % 1000 == 0 for value in values)
        case "DECIMAL":
            return classes == {decimal.Decimal} and all(value.as_tuple().exponent == -type_.scale for value in values)
        case "FLOAT":
            return classes == {float} and all(struct.unpack("f", struct.pack("f", value))[0] == value for value in values)
    return classes == {_CLASSES.get(type_.kind)}


def _are_fields_preserved(rows: Collection[Any], type_: ColumnType) -> bool:
    fields = type_.fields
    if type_.made_by is None:
        return all(row.keys() == fields.keys() for row in rows) and all(
            are_preserved([row[name] for row in rows], each) for name, each in fields.items()
        )
    return all(getattr(row, "__dict__", fields).keys() <= fields.keys() for row in rows) and all(
        are_preserved([getattr(row, name) for row in rows], each) for name, each in fields.items()
    )


def pickled(name: str, value: Any) -> bytes | None:
    """Pickles a value. Warns and returns None if that is impossible."""
    from weir._state_encoding.pickling import dumps

    try:
        return dumps(value)
    except (pickle.PicklingError, TypeError):
        warnings.warn(
            f"self.{name} holds a {type(value).__name__}, which cannot be pickled; it is restored as its declared type", stacklevel=1
        )
        return None
