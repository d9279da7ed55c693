"""Pickles state that stays in use afterward.

CPython 3.11 and 3.12 keep an object's attributes inline until something reads its `__dict__`, as pickle does. The object then has a
key-sharing dict, for which the interpreter has no specialized attribute access. A model of many small objects, such as a tree, would be
much slower from its first checkpoint on. An ordinary dict has a fast path again, so the dicts of pickled objects are converted to that.
"""

import io
import pickle
import sys
import types
from collections.abc import Callable
from typing import Any

import cloudpickle

_MIN_OBJECTS = 32  # of one value; an ordinary dict is larger, which is not worthwhile for many keys with little state
_CONVERSION_PERIOD = 23  # write-backs; a prime, so that all keys get a turn if a checkpoint has several
_OWNER_AND_ARGUMENT = 2  # references


class _CodePickler(cloudpickle.Pickler):  # type: ignore[misc]
    """Stores the code of lambdas and local classes. The job's other definitions are stored by name, so that an upgrade replaces them."""

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type | types.FunctionType) and getattr(sys.modules["__main__"], value.__qualname__, None) is value:
            return NotImplemented
        return super().reducer_override(value)


class _ListingPickler(pickle.Pickler):
    objects: list[Any]

    def reducer_override(self, value: Any) -> Any:
        self.objects.append(value)
        return NotImplemented


def dumps(value: Any, plain: Callable[[Any], bytes] = pickle.dumps) -> bytes:
    """Raises PicklingError or TypeError."""
    try:
        return plain(value)
    except (pickle.PicklingError, AttributeError):  # such as for the lambda of a defaultdict
        _CodePickler(buffer := io.BytesIO()).dump(value)
        return buffer.getvalue()


def dumps_for(write_back: int) -> Callable[[Any], bytes]:
    """Returns dumps() for the write-back with this number. Conversion makes pickling slower and its effect lasts, so most skip it."""
    if sys.version_info < (3, 13) and write_back % _CONVERSION_PERIOD < 2:
        return lambda value: dumps(value, _dump_and_convert)
    return dumps


def _dump_and_convert(value: Any) -> bytes:
    pickler = _ListingPickler(buffer := io.BytesIO())
    pickler.objects = []
    pickler.dump(value)
    pickler.clear_memo()  # it refers to the dicts
    if len(pickler.objects) >= _MIN_OBJECTS:
        for each in pickler.objects:
            _unshare_keys(each)
    return buffer.getvalue()


def _unshare_keys(instance: Any) -> None:
    """Skips an object that may be pickled by name, and one whose dict has another owner."""
    kind: Any = type(instance)
    if not kind.__dictoffset__ or kind.__reduce__ is not object.__reduce__:
        return
    try:
        if type(instance.__dict__) is dict and sys.getrefcount(instance.__dict__) == _OWNER_AND_ARGUMENT:
            object.__setattr__(instance, "__dict__", dict(instance.__dict__.items()))
    except (AttributeError, TypeError):  # a class of an extension module need not allow that
        pass
