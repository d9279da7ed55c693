"""Pickles state that stays in use afterward."""

import io
import pickle
import sys
import types
from collections.abc import Callable
from typing import Any

import cloudpickle

from weir._state_encoding.inline_attributes import InlinePickler, Layout

_MIN_OBJECTS = 32  # of one value; InlinePickler is not worthwhile for many keys with little state
_INSPECTION_PERIOD = 23  # write-backs; a prime, so that all keys get a turn if a checkpoint has several


class _CodePickler(cloudpickle.Pickler):  # type: ignore[misc]
    """Stores the code of lambdas and local classes. The job's other definitions are stored by name, so that an upgrade replaces them."""

    def reducer_override(self, value: Any) -> Any:
        if isinstance(value, type | types.FunctionType) and getattr(sys.modules["__main__"], value.__qualname__, None) is value:
            return NotImplemented
        return super().reducer_override(value)


def dumps(value: Any, plain: Callable[[Any], bytes] = pickle.dumps) -> bytes:
    """Raises PicklingError or TypeError."""
    try:
        return plain(value)
    except (pickle.PicklingError, AttributeError):  # such as for the lambda of a defaultdict
        _CodePickler(buffer := io.BytesIO()).dump(value)
        return buffer.getvalue()


class StatePickler:
    """Pickles the values of one state attribute. It uses the slower InlinePickler once a periodic inspection has found a large value."""

    def __init__(self) -> None:
        self._layouts: dict[type, Layout] = {}
        self._write_backs = 0
        self._inspects = False
        self._has_large_values = False

    def begin_write_back(self) -> Callable[[Any], bytes]:
        """Returns dumps() for the values of this write-back."""
        self._inspects = sys.version_info < (3, 13) and self._write_backs % _INSPECTION_PERIOD < 2
        self._write_backs += 1
        return (lambda value: dumps(value, self._dumps_inline)) if self._inspects or self._has_large_values else dumps

    def _dumps_inline(self, value: Any) -> bytes:
        pickler = InlinePickler(self._layouts)
        pickled = pickler.dumps(value)
        if self._inspects and pickler.objects >= _MIN_OBJECTS:
            self._has_large_values = True
            pickler.unshare_keys()
        return pickled
