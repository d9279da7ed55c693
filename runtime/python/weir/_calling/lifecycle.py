"""The methods open(), on_checkpoint() and close() of a function that is an object."""

import inspect
import io
import pickle
import types
import warnings
from collections.abc import Callable
from typing import Any

from weir._calling.task_copy import task_copy
from weir.errors import PipelineError
from weir.state import declared_in

_HOOKS = ("open", "on_checkpoint", "close")


def accepts(function: Any, count: int) -> bool:
    """True if the function can be called with this number of arguments."""
    try:
        inspect.signature(function).bind(*range(count))
    except TypeError:
        return False
    except ValueError:  # some built-in functions have no signature
        pass
    return True


def instance_of(given: Any) -> Any:
    if isinstance(given, type) and not accepts(given, 0):
        raise PipelineError(f"the class {given.__name__} takes arguments; pass an instance of it")
    return given() if isinstance(given, type) else given


def fresh_copy(given: Any) -> Any:
    """A process outlives a failed attempt, whose buffers and cursors must not reach the next one."""
    try:
        return task_copy(given, deep=True)
    except TypeError:  # for example, an attribute is a module
        from weir._shipping.function_pickler import dumps

        return pickle.loads(dumps(given))


def require_signatures(owner: Any, methods: dict[str, tuple[str, ...]]) -> None:
    """`methods` has the valid parameter lists of each optional method."""
    for name, valid in methods.items():
        if hasattr(owner, name) and not any(accepts(getattr(owner, name), len(each.split())) for each in valid):
            raise PipelineError(f"{type(owner).__name__}.{name} must be callable as " + " or ".join(f"{name}({each})" for each in valid))


def resolved(result: Any) -> Any:
    """Waits for the result of a call that may be async."""
    if result is None or not inspect.isawaitable(result):
        return result
    from weir._calling import event_loop

    return event_loop.wait_for(result)


def call_hook(owner: Any, name: str, *optional: Any) -> None:
    """Calls a method if it exists, with the arguments if it takes them."""
    if method := getattr(owner, name, None):
        resolved(method(*optional) if accepts(method, len(optional)) else method())


def _hook(function: Any, name: str) -> Callable[[], Any] | None:
    """Returns the hook, or None if the method takes arguments, yields or uses keyed state, and so serves another purpose."""
    method = getattr(function, name, None)
    if not isinstance(method, types.MethodType | types.FunctionType) or inspect.isgeneratorfunction(method) or not accepts(method, 0):
        return None
    if used := sorted(declared_in(function).keys() & inspect.unwrap(method).__code__.co_names):
        warnings.warn(f"Weir does not call {method.__qualname__}(), because it uses the keyed state self.{used[0]}", stacklevel=1)
        return None
    return method


class Lifecycle:
    """One task's copy of a function, from open() to close()."""

    def __init__(self, function: Any, *open_arguments: Any, checkpoint_hook: str = "on_checkpoint") -> None:
        self.function = task_copy(function) if any(hasattr(function, name) for name in (*_HOOKS, "process")) else function
        self._on_checkpoint, self._close = _hook(self.function, checkpoint_hook), _hook(self.function, "close")
        self._is_open = True
        call_hook(self.function, "open", *open_arguments)

    def checkpoint(self) -> Any:
        return self._call(self._on_checkpoint) if self._is_open else None

    def close(self) -> None:
        if self._is_open:
            self._is_open = False
            self._call(self._close)

    def _call(self, hook: Callable[[], Any] | None) -> Any:
        """Calls the hook, then flushes the files that are attributes of the object."""
        result = resolved(hook()) if hook else None
        for value in list(getattr(self.function, "__dict__", {}).values()):
            if isinstance(value, io.IOBase) and not value.closed and value.writable():
                value.flush()
        return result
