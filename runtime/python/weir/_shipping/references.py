"""Finds what a user's function refers to."""

import contextlib
import functools
import sys
import types
from collections.abc import Iterator
from typing import Any


def _names_in(code: types.CodeType) -> set[str]:
    return set(code.co_names).union(*(_names_in(each) for each in code.co_consts if isinstance(each, types.CodeType)))


def own_names(function: Any) -> set[str]:
    """The names of the globals and attributes in the code of a function or a callable object itself."""
    code = getattr(function, "__code__", None) or getattr(type(function).__call__, "__code__", None)
    return _names_in(code) if code else set()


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


def _is_of_base_library(value: Any) -> bool:
    package = str(getattr(value, "__module__", "builtins")).partition(".")[0]
    return package in ("pandas", "numpy") or (package in sys.stdlib_module_names and package not in ("functools", "__main__"))


def names_used_by(function: Any) -> set[str]:
    """The names of the globals and attributes in a function's code, and in that of the functions that it refers to."""
    names: set[str] = set()
    seen, pending = {id(function)}, [function]
    while pending:
        value = pending.pop()
        referred = list(references_of(value))
        if isinstance(value, types.FunctionType):
            names |= _names_in(value.__code__)
            # A call such as `features.rolling_mean(frame)` refers to its function through a module.
            modules = [vars(each) for _, each in referred if isinstance(each, types.ModuleType)]
            referred += [("", module[name]) for module in modules for name in _names_in(value.__code__) & module.keys()]
        for _, each in referred:
            if id(each) not in seen and not _is_of_base_library(each):
                seen.add(id(each))
                pending.append(each)
    return names
