"""The process that runs a job's functions. See runtime/shell/python/python_process.hpp."""

import gc
import os
import signal
import socket
from collections.abc import Callable
from typing import Any

from weir._processes import children
from weir._servers.connection import Connection, serve_all, users_traceback
from weir._shipping import bundle
from weir._wire import encode, receive
from weir.errors import PipelineError

_EXIT_SECONDS = 10  # for close() and the handlers of atexit; the engine may be gone, and cannot kill the process then
_POLL_SECONDS = 0.01


def _await_closing(connections: list[Connection]) -> None:
    """Waits for idle connections to close their functions. A call in progress has lost its engine and is abandoned."""
    signal.signal(signal.SIGALRM, signal.SIG_DFL)
    signal.alarm(_EXIT_SECONDS)
    for connection in connections:
        while connection.is_alive() and not connection.is_answering:
            connection.join(_POLL_SECONDS)
    if any(connection.is_answering for connection in connections):
        children.terminate_abandoned()


def main(unpack: Callable[[bytes], dict[str, Any]] = bundle.unpack) -> None:
    children.ignore_stop_signals()
    with open(os.devnull) as nothing:  # standard input belongs to the job's sources
        os.dup2(nothing.fileno(), 0)
    control = socket.socket(fileno=3)
    control.set_inheritable(False)
    os.register_at_fork(after_in_child=control.close)  # a child that kept it open would hide the end of this process
    gc.disable()  # imports create many objects and little garbage
    try:
        codes = unpack(bytes(receive(control).take()))
    except Exception as error:
        control.sendall(encode(["refused", str(error) if isinstance(error, PipelineError) else users_traceback(error)]))
        return
    gc.freeze()  # the modules and the functions stay, so collections need not visit them
    gc.enable()
    control.sendall(encode(["ok"]))
    connections = serve_all(control, codes)
    control.detach()  # the engine waits until the socket is closed, which must happen only when the process exits
    _await_closing(connections)
    gc.unfreeze()  # so that their finalizers run
