"""Enumerates and compares the variables of a module, including the attributes of its classes and the closures of its functions."""

import abc
import contextlib
import copyreg
import hashlib
import os
import pickle
import sys
import types
from collections.abc import Iterator
from typing import Any, NamedTuple

from weir._shipping.own_modules import is_third_party


class Variable(NamedTuple):
    owner: Any
    attribute: str
    value: Any


def variables_of(module: types.ModuleType) -> dict[str, Variable]:
    """By dotted name. Leaves out submodules, and the interpreter's objects, as after `from sys import argv`."""
    of_interpreter = set(map(id, (os.environ, sys.argv, sys.path, sys.modules, sys.stdin, sys.stdout, sys.stderr)))
    return {
        name: variable
        for name, variable in _attributes(module, "", module.__name__)
        if id(variable.value) not in of_interpreter and variable.value is not sys.modules.get(f"{module.__name__}.{name}", module)
    }


def _is_descriptor(value: Any) -> bool:
    """A method is a variable, and so is a static or class method with which the main file has replaced one."""
    if type(value) in (staticmethod, classmethod):
        return getattr(value.__func__, "__module__", None) != "__main__"
    return hasattr(type(value), "__get__") and type(value) is not types.FunctionType


def _is_plain_metaclass(kind: type) -> bool:
    """A library's metaclass, such as that of an enum or a model, keeps its own machinery in the attributes of its classes."""
    if not issubclass(kind, type):
        return False
    modules = {base.__module__ for base in kind.__mro__ if base not in abc.ABCMeta.__mro__}
    return all((file := getattr(sys.modules.get(name), "__file__", None)) and not is_third_party(name, file) for name in modules)


def _attributes(owner: Any, prefix: str, module: str) -> Iterator[tuple[str, Variable]]:
    for attribute, value in list(vars(owner).items()):
        name, kind = prefix + attribute, type(value)
        is_descriptor = isinstance(owner, type) and _is_descriptor(value)
        if not attribute.isidentifier() or attribute.endswith("__") or attribute == "_abc_impl" or is_descriptor:
            continue
        yield name, Variable(owner, attribute, value)
        # Pickle stores these by name, without their contents.
        if (kind is types.FunctionType or _is_plain_metaclass(kind)) and (value.__module__, value.__qualname__) == (module, name):
            yield from _attributes(value, name + ".", module)
            if kind is types.FunctionType:
                yield from ((f"{name}.{inner}", each) for inner, each in _captured(value) if not callable(each.value))


def _captured(function: types.FunctionType) -> Iterator[tuple[str, Variable]]:
    for attribute in "__defaults__", "__kwdefaults__":
        if defaults := getattr(function, attribute):
            yield attribute, Variable(function, attribute, defaults)
    for name, cell in zip(function.__code__.co_freevars, function.__closure__ or (), strict=True):
        with contextlib.suppress(ValueError):  # it is not assigned yet
            yield name, Variable(cell, "cell_contents", cell.cell_contents)


class _Fingerprinter(pickle.Pickler):
    """Accepts any object. Code is represented by its name, and an object that cannot be pickled by its class."""

    def reducer_override(self, value: Any) -> Any:
        kind = type(value)
        if value is str:
            return NotImplemented
        if kind is types.FunctionType:
            captured = [each.value for _, each in _captured(value)] if "<" in value.__qualname__ else None
            return str, (f"{value.__module__}.{value.__qualname__}:{value.__code__.co_firstlineno}",), captured
        if issubclass(kind, type | types.ModuleType):
            return str, (f"{vars(value).get('__module__')}.{value.__name__}",)
        try:
            reduced: Any = copyreg.dispatch_table[kind](value) if kind in copyreg.dispatch_table else value.__reduce_ex__(5)
        except Exception:
            reduced = kind.__qualname__
        return (str, (reduced,)) if isinstance(reduced, str) else reduced


def fingerprint(value: Any) -> bytes:
    """Values that pickle differently have different fingerprints. Equal values mostly have the same, also in another process."""
    digest = hashlib.sha256()
    with contextlib.suppress(Exception):  # such as a RecursionError; the part before it remains
        _Fingerprinter(types.SimpleNamespace(write=digest.update), 5).dump(value)
    return digest.digest()
