"""Finds the variables of a module that are meant to differ in each process, as in `WORKER = uuid4()`.

A program may import its modules before Weir, so their initial values are unknown. Only the source then tells such a variable from one
that the program has changed.
"""

import ast
import contextlib
import functools
import linecache
import sys
from typing import Any

_PER_PROCESS_CALLS = {
    *("getpid", "current_process", "mkdtemp", "mkstemp", "TemporaryDirectory", "NamedTemporaryFile", "fileno"),
    *("uuid1", "uuid4", "uuid7", "urandom", "token_bytes", "token_hex", "token_urlsafe", "getrandbits", "randint", "randrange"),
}
_CACHED_SOURCES = 1024  # a notebook or a test suite starts many jobs with the same modules


def _source(file: str) -> str:
    return "".join(linecache.getlines(file))


def _parsed(source: str) -> ast.Module:
    with contextlib.suppress(SyntaxError):  # the file was edited after its import
        return ast.parse(source)
    return ast.parse("")


def _names(tree: ast.AST, use: type[ast.expr_context]) -> set[str]:
    nodes = (node for node in ast.walk(tree) if isinstance(node, ast.Name | ast.Attribute) and isinstance(node.ctx, use))
    return {node.id if isinstance(node, ast.Name) else node.attr for node in nodes}


@functools.lru_cache(_CACHED_SOURCES)
def _generated_names(source: str) -> set[str]:
    """The variables that are computed from one of the calls above, or from such a variable."""
    names: set[str] = set()
    for statement in _parsed(source).body if any(call in source for call in _PER_PROCESS_CALLS) else ():
        if isinstance(statement, ast.Assign | ast.AnnAssign) and _names(statement, ast.Load) & (_PER_PROCESS_CALLS | names):
            names |= _names(statement, ast.Store)
    return names


@functools.lru_cache(_CACHED_SOURCES)
def _changed_names(source: str) -> tuple[set[str], set[str]]:
    """The names that are assigned again, and those whose objects are modified in place."""
    assigned: set[str] = set()
    modified: set[str] = set()
    for node in ast.walk(_parsed(source)):
        match node:
            case ast.Global(names):
                assigned.update(names)
            case ast.Attribute(owner, name, ast.Store()) | ast.Call(ast.Name("setattr"), [owner, ast.Constant(str(name)), _]):
                assigned |= set() if ast.unparse(owner) == "self" else {name}
                modified |= _names(owner, ast.Load)
            case ast.Subscript(owner, _, ast.Store()) | ast.Expr(ast.Call(ast.Attribute(owner))):  # a call only for its effect
                modified |= _names(owner, ast.Load)
    return assigned, modified


class PerProcessVariables:
    def __init__(self, files: dict[str, str]) -> None:
        """Takes the files of the program's own modules, by name."""
        self._sources = {module: _source(file) for module, file in files.items()}
        self._generated = {module: _generated_names(source) for module, source in self._sources.items()}

    def includes(self, module: str, name: str, value: Any) -> bool:
        """True for a generated variable that no statement of the program changes."""
        if name not in self._generated[module]:
            return False
        main = vars(sys.modules["__main__"])
        program = [_source(main["__file__"])] if "__file__" in main else main.get("_ih", [])  # the cells of a notebook
        changes = (_changed_names(source) for source in (*program, *self._sources.values()) if name in source)
        kind: Any = type(value)
        holds_settings = kind.__hash__ is None or kind.__module__ in self._sources  # unlike a path or a temporary file
        return not any(name in assigned or (holds_settings and name in modified) for assigned, modified in changes)
