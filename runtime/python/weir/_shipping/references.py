"""Finds what a user's function refers to."""

import contextlib
import functools
import types
from collections.abc import Iterator
from typing import Any


def _names_in(code: types.CodeType) -> set[str]:
    return set(code.co_names).union(*(_names_in(each) for each in code.co_consts if isinstance(each, types.CodeType)))


def references_of(value: Any) -> Iterator[tuple[str, Any]]:
    """Yields the objects that a function, a class or an object refers to, each with a description if it has a name."""
    if isinstance(value, types.FunctionType):
        variables = {name: value.__globals__[name] for name in sorted(_names_in(value.__code__) & value.__globals__.keys())}
        for name, cell in zip(value.__code__.co_freevars, value.__closure__ or (), strict=True):
            with contextlib.suppress(ValueError):  # it is not assigned yet
                variables[name] = cell.cell_contents
        parameters = value.__code__.co_varnames[: value.__code__.co_argcount]
        variables |= dict(zip(reversed(parameters), reversed(value.__defaults__ or ()), strict=False)) | (value.__kwdefaults__ or {})
        yield from ((f"the variable '{name}' of {value.__qualname__}()", each) for name, each in variables.items())
    elif isinstance(value, types.MethodType):
        yield from (("", value.__func__), ("", value.__self__))
    elif isinstance(value, functools.partial):
        yield from (("", each) for each in (value.func, *value.args, *value.keywords.values()))
    elif isinstance(value, staticmethod | classmethod):
        yield "", value.__func__
    elif isinstance(value, dict | list | tuple):
        yield from (("", each) for each in (value.values() if isinstance(value, dict) else value))
    elif not isinstance(value, types.ModuleType):
        owner = value if isinstance(value, type) else type(value)
        yield from ((f"the attribute '{name}' of {owner.__name__}", each) for name, each in list(getattr(value, "__dict__", {}).items()))
        yield from (("", each) for each in (value.__bases__ if value is owner else [owner]))
