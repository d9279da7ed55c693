"""Sinks that are written in Python. Stream.sink takes a function of a row or of a batch, or an object with these methods:

    open(task)            # before the first row; the argument, a weir.Task, is optional
    write(rows)           # required; takes a list of rows
    on_checkpoint()       # before each checkpoint: flush, or prepare a transaction and return a value that identifies it
    flush()               # takes the place of on_checkpoint() in a sink that has none
    commit(transaction)   # when that checkpoint is complete, and possibly again after a restore
    abort(task)           # at each start, after the restored commits: discard the transactions that no checkpoint has
    close()

Each of them may be async. A sink delivers at least once; with an idempotent commit() it delivers exactly once.
"""

import dataclasses
import inspect
import io
import queue
from collections.abc import Callable, Collection
from typing import Any, Protocol

from weir._calling.lifecycle import accepts, instance_of, require_signatures
from weir._sql.script import Definition, Function, code_of
from weir.concurrency import _Concurrency, _declared, _is_async
from weir.connectors import Table
from weir.errors import PipelineError

_METHODS = {"open": ("", "task"), "on_checkpoint": ("",), "commit": ("transaction", ""), "abort": ("task", ""), "close": ("",)}


class _Writer(Protocol):
    def write(self, rows: Any, /) -> object: ...


CustomSink = Callable[[Any], object] | _Writer | type[Any]


@dataclasses.dataclass(frozen=True)
class Task:
    """One of the parallel instances of a sink."""

    index: int
    """From 0 to `parallelism` - 1."""
    parallelism: int
    """The number of instances."""

    def inherits(self, index: int) -> bool:
        """True if this task is responsible for the transactions of the task with that index in an earlier run, of any parallelism."""
        return index % self.parallelism == self.index


def _table_of(name: str, sink: Any) -> tuple[Table, Definition]:
    sink = instance_of(sink)
    write = getattr(sink, "write", sink)
    if isinstance(sink, io.IOBase) or not callable(write) or not accepts(write, 1):
        raise PipelineError(f"the sink '{name}' must be a table such as weir.Csv(path), a function of a row, or an object with write(rows)")
    if inspect.isgeneratorfunction(write) or inspect.isasyncgenfunction(write):
        raise PipelineError(f"the sink '{name}' cannot be a generator")
    owner = getattr(sink, "__self__", None)
    if isinstance(owner, queue.Queue) or (inspect.isbuiltin(sink) and isinstance(owner, Collection)):
        raise PipelineError(f"the sink '{name}' would fill a copy in another process; use collect() or rows() to get the results")
    require_signatures(sink, _METHODS)
    if hasattr(sink, "commit") and not accepts(sink.commit, 0) and not hasattr(sink, "on_checkpoint"):
        raise PipelineError(f"the sink '{name}' has commit(transaction), so it needs an on_checkpoint() that returns the transaction")
    settings = _declared(sink, "write", "weir_concurrency") or _declared(sink, "__call__", "weir_concurrency")
    if settings and settings.batch_size:
        raise PipelineError("batch_size does not apply to a sink; split the rows in write()")
    form = _declared(sink, "write", "weir_form", "row")
    code = code_of(Function(sink, [], form, concurrency=settings or (_Concurrency(1) if _is_async(write) else None)))
    return Table({"connector": "python", "code": code.name, "kind": "custom"}), code
