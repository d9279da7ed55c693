"""Runs a job's file for `weir submit`, up to its weir.main(). See runtime/shell/python/python_job.cpp."""

import os
import runpy
import socket
import sys

from weir import project_files, running
from weir._servers.connection import users_traceback
from weir._shipping import module_state
from weir._wire import Part, encode, receive


def _packed(file: str, *, describes: bool) -> list[Part]:
    try:
        runpy.run_path(file, run_name="__main__")
    except running._Packed as packed:
        return ["ok", *packed.args]
    except BaseException as error:
        if describes and running._asked:  # the placeholder value of an option may have caused the error
            return ["ok", "", running._python_part(b"")]
        return ["refused", users_traceback(error) if os.path.isfile(file) else "there is no such file"]
    return ["refused", "the file does not call weir.main(), so it defines no job"]


def main() -> None:
    control = socket.socket(fileno=3)
    request = receive(control)
    file, describes = request.text(), request.text() == "describe"
    sys.argv = [file, "--help"] if describes else [file]
    while not request.at_end():
        sys.argv.append(f"--{request.text()}={request.text()}")
    running._packing = os.path.abspath(file)
    project_files._job_folder = os.path.dirname(running._packing)
    sys.path.insert(0, project_files._job_folder)
    sys.stdout = sys.stderr
    module_state.record_imports()
    control.sendall(encode(_packed(file, describes=describes)))
