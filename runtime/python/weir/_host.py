"""The process that runs a job's functions. See runtime/shell/python/python_process.hpp."""

import os
import signal
import socket

from weir import _bundle
from weir._serving import serve_all, users_traceback
from weir._wire import encode, receive
from weir.errors import PipelineError


def main() -> None:
    for number in (signal.SIGINT, signal.SIGTERM):  # a job that stops needs its functions to the last
        signal.signal(number, lambda *_: None)
    control = socket.socket(fileno=3)
    control.set_inheritable(False)
    try:
        codes = _bundle.unpack(bytes(receive(control).take()))
    except Exception as error:
        control.sendall(encode(["refused", str(error) if isinstance(error, PipelineError) else users_traceback(error)]))
        return
    control.sendall(encode(["ok"]))
    serve_all(control, codes)
    os._exit(0)
