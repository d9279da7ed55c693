"""Pickles state that stays in use afterward.

CPython 3.11 and 3.12 keep an object's attributes inline until something reads its `__dict__`, as pickle does. The object then has a
key-sharing dict, for which the interpreter has no specialized attribute access. A model of many small objects, such as a tree, would be
much slower from its first checkpoint on. An ordinary dict has a fast path again, so the dicts of pickled objects are converted to that.
"""

import io
import pickle
import sys
import types
from typing import Any

import cloudpickle

_MIN_OBJECTS = 32  # of one value; an ordinary dict is larger, which is not worthwhile for many keys with little state
_OWNER_AND_ARGUMENT = 2  # references


class _CodePickler(cloudpickle.Pickler):  # type: ignore[misc]
    """Stores the code of lambdas and local classes. The job's other definitions are stored by name, so that an upgrade replaces them."""

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type | types.FunctionType) and getattr(sys.modules["__main__"], value.__qualname__, None) is value:
            return NotImplemented
        return super().reducer_override(value)


class StatePickler(pickle.Pickler):
    """Each result of dumps() is a complete pickle."""

    def __init__(self) -> None:
        self._buffer = io.BytesIO()
        self._objects: list[Any] = []
        super().__init__(self._buffer)

    def reducer_override(self, value: Any) -> Any:
        self._objects.append(value)
        return NotImplemented

    def dumps(self, value: Any) -> bytes:
        """Raises PicklingError or TypeError."""
        try:
            return self._dump_and_convert(value) if sys.version_info < (3, 13) else pickle.dumps(value)
        except (pickle.PicklingError, AttributeError):  # such as for the lambda of a defaultdict
            buffer = io.BytesIO()
            _CodePickler(buffer).dump(value)
            return buffer.getvalue()

    def _dump_and_convert(self, value: Any) -> bytes:
        self._buffer.seek(0)
        self._buffer.truncate()
        self._objects.clear()
        self.memo = {}  # clear_memo() would keep the table of the largest value, and clear all of it each time
        self.dump(value)
        if len(self._objects) >= _MIN_OBJECTS:
            for each in self._objects:
                _unshare_keys(each)
        return self._buffer.getvalue()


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
