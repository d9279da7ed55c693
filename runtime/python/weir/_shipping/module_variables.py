"""Enumerates and compares the variables of a module, including the attributes of its classes and the closures of its functions."""

import abc
import ast
import contextlib
import copyreg
import hashlib
import linecache
import os
import pickle
import sys
import types
from collections.abc import Iterator
from typing import Any, NamedTuple

_PER_PROCESS_CALLS = {
    *("getpid", "current_process", "mkdtemp", "mkstemp", "TemporaryDirectory", "NamedTemporaryFile", "fileno"),
    *("uuid1", "uuid4", "uuid7", "urandom", "token_bytes", "token_hex", "token_urlsafe", "getrandbits", "randint", "randrange"),
}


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


def _attributes(owner: Any, prefix: str, module: str) -> Iterator[tuple[str, Variable]]:
    for attribute, value in list(vars(owner).items()):
        name, kind = prefix + attribute, type(value)
        is_descriptor = isinstance(owner, type) and hasattr(kind, "__get__") and kind is not types.FunctionType
        if not attribute.isidentifier() or attribute.endswith("__") or attribute == "_abc_impl" or is_descriptor:
            continue
        yield name, Variable(owner, attribute, value)
        # Pickle stores these by name, without their contents.
        if kind in (type, abc.ABCMeta, types.FunctionType) and (value.__module__, value.__qualname__) == (module, name):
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


def _syntax_tree(file: str) -> ast.Module:
    with contextlib.suppress(SyntaxError):  # the file was edited after its import
        return ast.parse("".join(linecache.getlines(file)))
    return ast.parse("")


def per_process_names(module_file: str, program_file: str) -> set[str]:
    """The variables that are meant to differ at each import, as in `WORKER = uuid4()`, and that neither file assigns again."""
    tree = _syntax_tree(module_file)
    names: set[str] = set()
    for statement in tree.body:
        if isinstance(statement, ast.Assign | ast.AnnAssign):
            nodes = list(ast.walk(statement))
            if {getattr(node, "id", None) or getattr(node, "attr", None) for node in nodes} & (_PER_PROCESS_CALLS | names):
                names |= {node.id for node in nodes if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)}
    for node in (*ast.walk(tree), *ast.walk(_syntax_tree(program_file))) if names else ():
        if isinstance(node, ast.Global):
            names -= set(node.names)
        elif isinstance(node, ast.Attribute) and isinstance(node.ctx, ast.Store):
            names.discard(node.attr)
    return names
