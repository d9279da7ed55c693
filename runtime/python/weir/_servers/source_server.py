"""Serves a source that is written in Python. The requests are described in connectors/rows/builtin/python_source.cpp."""

import functools
import pickle
import threading
import time
from typing import Any

from weir._calling.iterators import LazyRows
from weir._calling.lifecycle import Lifecycle, fresh_copy, resolved
from weir._servers.log import warn
from weir._servers.partition import Partition, Progress
from weir._servers.server import LinkServer
from weir._servers.source_rows import SourceRows
from weir._sql import quoting
from weir._wire import InvalidResult, Part, Reader
from weir.column_types import Columns
from weir.custom_sources import _generator_of, _position_parameter

_STOP_SECONDS = 0.25  # for the finally blocks of generators; one that is blocked for longer is abandoned


class SourceServer(LinkServer):
    def __init__(self, source: Any, fields: Columns) -> None:
        self._lifecycle = Lifecycle(source if isinstance(source, LazyRows) else fresh_copy(source))
        self._source = self._lifecycle.function
        self._converter = SourceRows(fields)
        self._partitions: dict[str, Partition] = {}
        self._listed: dict[str, Any] = {}  # what partitions() has ever returned, by name
        self._listing_error: BaseException | None = None
        self._has_listed = False
        self._closed = threading.Event()
        self._uncommitted: dict[int, list[tuple[Any, bytes]]] = {}  # partitions with their pickled positions, by checkpoint
        self._committed: dict[Any, bytes] = {}

    def on_event(self, event: str, request: Reader) -> list[Part]:
        if event == "read":
            return ["ok", *self._partitions[request.text()].read()]
        if event == "partitions":
            return ["ok", *self._names()]
        if event == "checkpoint":
            return ["ok", *self._snapshot(request.number(), request)]
        if event == "start":
            self._start(request.text(), request.number(), request.take())
            return ["ok"] if hasattr(self._source, "commit") else ["ok", "no commit"]
        if event == "complete":
            self._commit(request.number())
        return ["ok"]

    def close(self) -> None:
        self._closed.set()
        for partition in self._partitions.values():
            partition.stop()
        deadline = time.monotonic() + _STOP_SECONDS
        for partition in self._partitions.values():
            partition.ended.wait(deadline - time.monotonic())
        self._lifecycle.close()

    def _names(self) -> list[str]:
        if not self._has_listed:
            self._has_listed = True
            self._list()
            if interval := getattr(self._source, "discovery_interval", None):
                threading.Thread(target=self._discover, args=[quoting.milliseconds(interval) / 1000], daemon=True).start()
        if self._listing_error is not None:
            raise self._listing_error
        return list(self._listed)

    def _list(self) -> None:
        found = resolved(self._source.partitions())
        for each in [None] if found is None or isinstance(found, str) else found:
            if not isinstance(each, str | int) or each == "":
                raise InvalidResult(f"partitions() must return a list of non-empty strings or of integers, not {found!r:.200}")
            self._listed[str(each)] = each

    def _discover(self, seconds: float) -> None:
        try:
            while not self._closed.wait(seconds):
                self._list()
        except BaseException as error:
            self._listing_error = error

    def _leading_arguments(self, partition: Any) -> list[Any]:
        return [partition] if hasattr(self._source, "partitions") else []

    def _start(self, name: str, offset: int, stored: memoryview) -> None:
        progress = Progress(**pickle.loads(stored)) if stored else Progress(self._listed.get(name, name))
        if isinstance(self._source, LazyRows):
            progress.position = (offset,)
        generator = functools.partial(_generator_of(self._source), *self._leading_arguments(progress.partition))
        parameter = _position_parameter(self._source)
        if parameter:
            default = None if parameter.default is parameter.empty else fresh_copy(parameter.default)
            generator = functools.partial(generator, position=progress.position[0] if progress.position else default)
        if offset and not progress.ended and not (parameter and progress.position):
            warn(f"the generator of '{name}' has no position to continue from, so it starts over")
        self._partitions[name] = Partition(self._converter, offset, progress, lambda: self.signal(name), has_positions=bool(parameter))
        self._partitions[name].start(generator)

    def _snapshot(self, checkpoint: int, request: Reader) -> list[bytes]:
        all_progress = []
        while not request.at_end():
            all_progress.append(self._partitions[request.text()].progress(request.number()))
        try:
            if hasattr(self._source, "commit"):
                self._uncommitted[checkpoint] = [(each.partition, pickle.dumps(each.position[0])) for each in all_progress if each.position]
            return [pickle.dumps(vars(each)) for each in all_progress]
        except (TypeError, AttributeError, pickle.PicklingError) as error:
            raise InvalidResult(f"the position and the rows of a source must be values that can be pickled: {error}") from None

    def _commit(self, checkpoint: int) -> None:
        for partition, position in self._uncommitted.get(checkpoint, []):
            if self._committed.get(partition) != position:
                resolved(self._source.commit(*self._leading_arguments(partition), pickle.loads(position)))
                self._committed[partition] = position
        self._uncommitted = {later: positions for later, positions in self._uncommitted.items() if later > checkpoint}
