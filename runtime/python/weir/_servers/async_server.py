"""Serves a function whose calls overlap. The requests are described in operators/rows/python/async_python.cpp."""

import array
import collections
import contextlib
from typing import Any

from weir._calling.calls import Call, Caller, Calls
from weir._calling.lifecycle import Lifecycle
from weir._data.columns import read_columns
from weir._rows import defensive_copy, is_one_result, rows_of, write_results
from weir._servers.function_servers import BatchConverter
from weir._servers.server import LinkServer
from weir._sql.script import Function
from weir._wire import Part, Reader
from weir.batches import Batch
from weir.column_types import Columns


class _AsyncServer(LinkServer, Caller):
    def __init__(self, kind: str, code: Function, reads: Columns, adds: Columns) -> None:
        self._kind, self._form, self._reads, self._adds = kind, code.form, reads, adds
        self._lifecycle = Lifecycle(code.call)
        self._calls = Calls(self._lifecycle.function, code.concurrency, self)
        self._done: collections.deque[Call] = collections.deque()

    def on_ready(self) -> None:
        self.signal("results")

    on_failure = on_ready

    def on_event(self, event: str, request: Reader) -> list[Part]:
        if event == "results":
            self._done.extend(self._calls.take_done())
            return ["ok", *self._results()]
        if event == "checkpoint":
            self._lifecycle.checkpoint()
        elif event == "finish":
            self.close()
        return ["ok"]

    def close(self) -> None:
        self._calls.close()
        self._lifecycle.close()

    def _results(self) -> list[Part]:
        raise NotImplementedError

    def _encode_rows(self, results: list[list[Any]]) -> list[Part]:
        sources = array.array("I", [number for number, of_row in enumerate(results) for _ in of_row])
        parts: list[Part] = [len(results), len(sources), sources]
        write_results(parts, [result for of_row in results for result in of_row], self._adds)
        return parts


class AsyncRowServer(_AsyncServer):
    def answer(self, request: Reader) -> list[Part]:
        size = request.number()
        self._calls.start(rows_of(read_columns(request, self._reads, size), size))
        return ["ok"]

    def convert_result(self, result: Any) -> list[Any]:
        if self._form == "predicate":
            return [bool(result)]
        if self._kind == "map":
            return [defensive_copy(result)]
        return [] if result is None else list(map(defensive_copy, [result] if is_one_result(result) else result))

    def _results(self) -> list[Part]:
        results = [call.result for call in self._done]
        self._done.clear()
        return self._encode_rows(results)


class AsyncBatchServer(_AsyncServer):
    def __init__(self, kind: str, code: Function, reads: Columns, adds: Columns) -> None:
        super().__init__(kind, code, reads, adds)
        self._converter = BatchConverter(kind, code.form, adds)

    def answer(self, request: Reader) -> list[Part]:
        size = request.number()
        self._calls.start([Batch(read_columns(request, self._reads, size), size)])
        return ["ok"]

    def convert_argument(self, argument: Any) -> Any:
        return self._converter.argument(argument)

    def calling(self, argument: Any) -> contextlib.AbstractContextManager[None]:
        return self._converter.calling(argument)

    def convert_result(self, result: Any) -> Any:
        return result

    def _results(self) -> list[Part]:
        """Answers with the result of one call."""
        if not self._done:
            return self._encode_rows([])
        call = self._done.popleft()
        if self._done:
            self.on_ready()
        size, *columns = self._converter.encode(call.result, call.argument)
        return [call.argument.size, size, array.array("I", range(size) if self._kind == "map" else [0] * size), *columns]
