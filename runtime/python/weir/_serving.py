"""Serves the engine's operators, each in a thread. operators/rows/python/python_channel.hpp has the first question and the answers."""

import contextlib
import copy
import os
import socket
import threading
import traceback
from collections.abc import Mapping
from typing import Any

from weir._wire import Part, Reader, encode, receive
from weir.column_types import Columns, ColumnType, read_fields


def users_traceback(error: BaseException) -> str:
    """Without the frames that lead to the user's code."""
    frames = error.__traceback__
    while frames and frames.tb_frame.f_code.co_filename.startswith((os.path.dirname(__file__) + os.sep, "<frozen")):
        frames = frames.tb_next
    return "".join(traceback.format_exception(type(error), error, frames or error.__traceback__)).rstrip()


def _table_server(kind: str, table: Any, fields: Columns) -> Any:
    import pyarrow

    from weir._columns import read_columns, write_column

    def read(question: Reader) -> list[Part]:
        rows = table.slice(question.number(), question.number())
        parts: list[Part] = ["ok", len(rows)]
        for name, type_ in fields.items():
            write_column(parts, name, type_, rows[name], len(rows))
        return parts

    def write(question: Reader) -> list[Part]:
        table.put(pyarrow.record_batch({name: each.arrow() for name, each in read_columns(question, fields, question.number()).items()}))
        return ["ok"]

    return read if kind == "source" else write


def _server_for(kind: str, code: Any, listed: list[list[tuple[str, ColumnType]]]) -> Any:
    fields = [dict(each) for each in listed]
    if kind in ("source", "sink"):
        return _table_server(kind, code, fields[0])
    from weir import _function_servers
    from weir._keyed_server import KeyedServer

    # The planner has looked through aliases, so its names for the input's columns are others, and may come twice.
    fields[0] = {name: type_ for name, (_, type_) in zip(code.reads, listed[0], strict=True)}
    function = code.call
    if hasattr(function, "open"):
        function = copy.copy(function)
        function.open()
    if kind == "process":
        fields[2] = {str(number): type_ for number, (_, type_) in enumerate(listed[2])}
        return KeyedServer(function, *fields)
    if code.form == "row":
        return _function_servers.serve_rows(kind, function, *fields)
    return _function_servers.serve_batches(kind, function, code.form, *fields)


def _serve(channel: socket.socket, codes: Mapping[str, Any]) -> None:
    from weir._columns import Misfit

    with channel, contextlib.suppress(EOFError, OSError):
        first = receive(channel)
        kind, name = first.text(), first.text()
        fields = []
        while not first.at_end():
            fields.append(read_fields(first))
        server = None
        while True:
            question = receive(channel) if server else first
            try:
                answer = server(question) if server else ["ok"]
                server = server or _server_for(kind, codes[name], fields)
            except Misfit as error:
                answer = ["refused", str(error)]
            except BaseException as error:  # also SystemExit, which would only end this thread
                answer = ["raised", "Python has raised an exception:\n" + users_traceback(error) + "\n"]
            channel.sendall(encode(answer))


def serve_all(control: socket.socket, codes: Mapping[str, Any]) -> None:
    """Until the engine has ended."""
    with contextlib.suppress(OSError):
        while numbers := socket.recv_fds(control, 1, 1)[1]:
            threading.Thread(target=_serve, args=(socket.socket(fileno=numbers[0]), codes), daemon=True).start()
