"""The methods open(), on_checkpoint() and close() of a function that is an object."""

import copy
import inspect
import io
import warnings
from collections.abc import Callable
from typing import Any

from weir.state import declared_in

_HOOKS = ("open", "on_checkpoint", "close")


def _hook(function: Any, name: str) -> Callable[[], Any] | None:
    """Returns the hook, or None if the method takes arguments, yields or uses keyed state, and so serves another purpose."""
    method = getattr(function, name, None)
    if not inspect.ismethod(method) or inspect.isgeneratorfunction(method):
        return None
    try:
        inspect.signature(method).bind()
    except TypeError:
        return None
    if used := sorted(declared_in(function).keys() & inspect.unwrap(method).__code__.co_names):
        warnings.warn(f"Weir does not call {method.__qualname__}(), because it uses the keyed state self.{used[0]}", stacklevel=1)
        return None
    return method


class Lifecycle:
    """One task's copy of a function, from open() to close()."""

    def __init__(self, function: Any) -> None:
        self.function = copy.copy(function) if any(hasattr(function, name) for name in _HOOKS) else function
        self._on_checkpoint, self._close = _hook(self.function, "on_checkpoint"), _hook(self.function, "close")
        self._is_open = True
        if hasattr(self.function, "open"):
            self.function.open()

    def checkpoint(self) -> None:
        if self._is_open:
            self._call(self._on_checkpoint)

    def close(self) -> None:
        if self._is_open:
            self._is_open = False
            self._call(self._close)

    def _call(self, hook: Callable[[], Any] | None) -> None:
        """Calls the hook, then flushes the files that are attributes of the object."""
        if hook:
            hook()
        for value in list(getattr(self.function, "__dict__", {}).values()):
            if isinstance(value, io.IOBase) and not value.closed and value.writable():
                value.flush()
