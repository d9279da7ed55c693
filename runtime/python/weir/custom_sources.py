"""Sources that are written in Python. weir.source takes a generator function, which may be async and may wait as long as it likes.

It yields a row or a list of rows at a time. If it has a parameter `position`, it yields pairs of rows and the position after them.
Checkpoints store the position and a restore passes it back, so that each row is read exactly once:

    def orders(position: int = 0) -> Iterator[tuple[list[Order], int]]:
        while page := fetch(after=position):
            position = page[-1].id
            yield page, position

A generator without a position starts over after a restore, so a live feed is read at most once. A source may also be an object:

    read(partition, position)     # required: such a generator; both parameters are optional
    partitions()                  # strings or integers; the partitions are read concurrently, and distributed among the tasks
    discovery_interval = "10s"    # how often partitions() is called again
    bounded = True                # declares that the source ends
    commit(partition, position)   # a complete checkpoint has this position; it takes `partition` if read() does
    open(), close()
"""

import collections.abc
import inspect
import types
import typing
from collections.abc import AsyncIterable, Callable, Iterable
from typing import Any, Protocol

from weir._calling.lifecycle import instance_of, require_signatures
from weir._sql import quoting
from weir._sql.script import Definition, Function, Needs, code_of
from weir.column_types import Columns, columns_of, type_of
from weir.connectors import Table, options_text
from weir.errors import PipelineError

_Generator = Callable[..., Iterable[Any] | AsyncIterable[Any]]


class _Reader(Protocol):
    @property
    def read(self) -> _Generator: ...


CustomSource = _Generator | _Reader | type[_Reader]


def _generator_of(source: Any) -> Any:
    return getattr(source, "read", source)


def _position_parameter(source: Any) -> inspect.Parameter | None:
    return inspect.signature(_generator_of(source)).parameters.get("position")


def _annotated_columns(source: Any) -> Columns:
    """Finds the row's class in an annotation such as Iterator[tuple[list[Order], int]]."""
    read = _generator_of(source)
    try:
        item = typing.get_args(typing.get_type_hints(getattr(read, "func", read)).get("return"))[0]
        item = typing.get_args(item)[0] if _position_parameter(source) else item
    except (NameError, TypeError, IndexError):
        return {}
    while typing.get_origin(item) in (list, collections.abc.Sequence, typing.Union, types.UnionType):
        item = next(each for each in typing.get_args(item) if each is not type(None))
    if item in (Any, object) or (typing.get_origin(item) or item) in (dict, tuple, list):
        return {}
    type_ = type_of(item)
    return type_.fields if type_.kind == "ROW" else {"value": type_}


def _check(name: str, source: Any) -> None:
    if isinstance(source, collections.abc.Iterator | collections.abc.AsyncIterator):
        raise PipelineError(f"the source '{name}' must be able to start again; pass the generator function without calling it")
    read = _generator_of(source)
    if not callable(read) or inspect.iscoroutinefunction(read):
        raise PipelineError(f"the source '{name}' must be a table such as weir.Csv(path), a generator function, or an object with read()")
    partition = ["partition"] if hasattr(source, "partitions") else []
    position = {"position": None} if _position_parameter(source) else {}
    try:
        inspect.signature(read).bind(*partition, **position)
    except TypeError as error:
        wanted = "a partition, and optionally `position`" if partition else "no arguments, or only `position`"
        raise PipelineError(f"the generator of the source '{name}' must take {wanted}: {error}") from None
    require_signatures(source, {"open": ("",), "partitions": ("",), "commit": (", ".join([*partition, "position"]),), "close": ("",)})
    if hasattr(source, "commit") and not position:
        raise PipelineError(f"the source '{name}' has commit(), so its read() needs a parameter `position`")


def _table_of(name: str, source: Any, columns: dict[str, Any]) -> tuple[Table, Needs]:
    source = instance_of(source)
    _check(name, source)
    fields = columns_of(columns) or _annotated_columns(source)
    if not fields:
        raise PipelineError(f"the source '{name}' needs columns; annotate it with -> Iterator[YourDataclass], or pass them, as in host=str")
    code = code_of(Function(source, [], "source"))
    options: dict[str, Any] = {"partitioned": hasattr(source, "partitions")}
    if hasattr(source, "commit"):
        options["commits"] = True
    if (interval := getattr(source, "discovery_interval", None)) is not None:
        if not options["partitioned"] or quoting.milliseconds(interval) < 1:
            raise PipelineError(f"the discovery_interval of the source '{name}' must be positive, and needs a method partitions()")
        options["discovery-interval"] = f"{quoting.milliseconds(interval)} ms"
    return Table(_options(code, "custom", bounded=bool(getattr(source, "bounded", False))) | options, **fields), (code,)


def _options(code: Definition, kind: str, *, bounded: bool) -> dict[str, Any]:
    return {"connector": "python", "bounded": bounded, "code": code.name, "kind": kind}


def _assume_bounded(needs: Needs) -> Needs:
    """A program that waits for the final rows thereby declares that its generators end."""
    unbounded, bounded = (options_text({"connector": "python", "bounded": value}) for value in (False, True))
    return tuple(each._replace(sql=each.sql.replace(unbounded, bounded)) for each in needs)
