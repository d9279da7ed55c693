"""Assembles a SQL script from the definitions that a pipeline's steps need."""

import itertools
from collections.abc import Iterable
from typing import Any, NamedTuple

from weir.errors import PipelineError

HIDDEN = "weir$"  # the prefix of hidden columns
TIME = HIDDEN + "time"
_SETTING = "weir$set "
_numbers = itertools.count(1)


class Definition(NamedTuple):
    """A statement that creates a table, a view or a model; or a Python object under an internal name."""

    name: str
    sql: str = ""
    code: Any = None
    replaces: str = ""  # the statement of the same table without its event time


class Function(NamedTuple):
    """A user function that is sent to the function processes. Other objects, such as in-memory tables, stay in the program."""

    call: Any
    reads: list[str]
    form: str
    concurrency: Any = None  # see concurrency.py


Needs = tuple[Definition, ...]


def code_of(value: Any) -> Definition:
    return Definition(f"weir$code{next(_numbers)}", code=value)


def setting(key: str, value: str) -> Definition:
    """Takes two string literals."""
    return Definition(_SETTING + key, f"SET {key} = {value}")


def merged(*lists: Iterable[Definition]) -> Needs:
    found: dict[str, Definition] = {}
    for each in itertools.chain(*lists):
        known = found.setdefault(each.name, each)
        if known.sql == each.replaces and each.replaces:
            found[each.name] = each
        elif each.sql != known.sql and each.name.startswith(_SETTING):
            raise PipelineError(f"a setting applies to the whole job, but {each.name.removeprefix(_SETTING)} is set to two values")
        elif each.sql not in (known.sql, known.replaces):
            raise PipelineError(f"two steps of the job are named '{each.name}'; rename one of them")
    return tuple(found.values())


def script_of(needs: Needs, *statements: str) -> str:
    return "".join(f"{statement};\n" for statement in (*(each.sql for each in needs if each.sql), *statements))
