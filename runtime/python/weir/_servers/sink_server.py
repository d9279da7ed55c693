"""Serves a sink that is written in Python. The requests are described in connectors/rows/builtin/python_sink.cpp."""

import pickle
from typing import Any

from weir._calling.calls import Caller, Calls
from weir._calling.lifecycle import Lifecycle, accepts, call_hook, fresh_copy, resolved
from weir._data.columns import read_columns
from weir._rows import rows_of
from weir._servers.function_servers import batch_in_form
from weir._servers.server import LinkServer
from weir._sql.script import Function
from weir._wire import InvalidResult, Part, Reader
from weir.batches import Batch
from weir.column_types import Columns
from weir.custom_sinks import Task
from weir.errors import _add_note

_PENDING_PER_CALL = 2  # keeps all calls busy between two batches; a checkpoint waits for these writes


class SinkServer(LinkServer, Caller):
    def __init__(self, code: Function, fields: Columns) -> None:
        self._code, self._fields = code, fields
        self._calls: Calls | None = None
        self._sink: Any = None

    def answer(self, request: Reader) -> list[Part]:
        arguments = self._arguments(request)
        if self._calls:
            self._calls.start(arguments)
            self._calls.drain(_PENDING_PER_CALL * self._code.concurrency.limit)
            return ["ok"]
        for argument in arguments:
            try:
                resolved(self._write(argument))
            except Exception as error:
                if isinstance(argument, tuple):
                    _add_note(error, f"Input row: {argument!r:.500}")
                raise
        return ["ok"]

    def on_failure(self) -> None:
        self.signal("failure")

    def on_event(self, event: str, request: Reader) -> list[Part]:
        if self._calls:  # no hook overlaps with a write
            self._calls.drain()
        if event == "start":
            self._start(Task(request.number(), request.number()), request.rest())
        elif event == "checkpoint":
            return ["ok", *self._prepare()]
        elif event == "commit":
            call_hook(self._sink, "commit", pickle.loads(request.take()))
        elif event == "finish" and not hasattr(self._sink, "commit"):  # close() may flush, so it must precede the final checkpoint
            self._lifecycle.checkpoint()
            self.close()
        elif event == "close":
            self.close()
        return ["ok"]

    def close(self) -> None:
        if self._calls:
            self._calls.close()
        if self._sink is not None:
            self._lifecycle.close()

    def _start(self, task: Task, restored: list[memoryview]) -> None:
        hook = "on_checkpoint" if hasattr(self._code.call, "on_checkpoint") else "flush"
        self._lifecycle = Lifecycle(fresh_copy(self._code.call), task, checkpoint_hook=hook)
        self._sink = self._lifecycle.function
        self._write = getattr(self._sink, "write", self._sink)
        if restored and not hasattr(self._sink, "commit"):
            raise InvalidResult("the checkpoint has transactions of this sink, but it has no commit(); add it, or drop the sink's state")
        for transaction in restored:
            call_hook(self._sink, "commit", pickle.loads(transaction))
        call_hook(self._sink, "abort", task)
        if self._code.concurrency:
            self._calls = Calls(self._write, self._code.concurrency, self)

    def _arguments(self, request: Reader) -> list[Any]:
        size = request.number()
        columns = read_columns(request, self._fields, size)
        if self._code.form != "row":
            return [batch_in_form(Batch(columns, size), self._code.form)]
        rows = list(rows_of(columns, size))
        return [rows] if hasattr(self._sink, "write") else rows

    def _prepare(self) -> list[bytes]:
        transaction = self._lifecycle.checkpoint()
        if not hasattr(self._sink, "commit") or (transaction is None and accepts(self._sink.commit, 1)):
            return []
        try:
            return [pickle.dumps(transaction)]
        except (TypeError, AttributeError, pickle.PicklingError) as error:
            raise InvalidResult(f"on_checkpoint() must return a value that can be pickled, such as a transaction's id: {error}") from None
