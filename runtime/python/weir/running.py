"""Running a job: in a process beside this one, or by `weir submit FILE.py` on a cluster."""

import codecs
import os
import re
import signal
import subprocess
import sys
import threading
from collections.abc import Callable, Sequence
from typing import IO, Any, TextIO

from weir import _engine, _quoting
from weir._script import Definition, Needs, merged, script_of
from weir._serving import serve_all
from weir._wire import encode
from weir.column_types import Columns
from weir.connectors import Table
from weir.errors import JobFailed, PipelineError

_asked: dict[str, tuple[str, str, int]] = {}  # the options' help and values, and whether they are required
_packing = False  # for a cluster; see _pack.py


class _Packed(BaseException):
    """Leaves the job's file, with its script and what goes beside it."""


class Output:
    """A stream and its sink."""

    def __init__(self, name: str, table: Table, columns: Columns, query: str, needs: Needs) -> None:
        self._needs = merged(needs, [Definition(name, table._definition(name, table.columns or columns))])
        self._insert = f"INSERT INTO {_quoting.name(name)} SELECT {', '.join(map(_quoting.name, table.columns or columns))} FROM ({query})"
        _engine.plan(script_of(self._needs, self._insert))


def option(name: str, default: Any = None, help: str = "", type: Callable[[str], Any] = str) -> Any:
    """The value of `--NAME VALUE`, or on a cluster of `--set NAME=VALUE`. Without a default it is required."""
    words = [part for word in sys.argv[1:] for part in (word.split("=", 1) if word.startswith("--") else [word])]
    if f"--{name}" in words[:-1]:
        value = words[words.index(f"--{name}") + 1]
    elif default is not None or "--help" in words:
        value = "0" if default is None else str(default)
    else:
        raise SystemExit(f"the option --{name} is required" + (f": {help}" if help else ""))
    _asked[name] = (help, value, int(default is None))
    return type(value)


def _python_part(code: bytes) -> bytes:
    """See runtime/shell/python/python_job.hpp."""
    return encode([code, *(part for name, asked in _asked.items() for part in (name, *asked))])


def _job_of(outputs: Sequence[Output]) -> tuple[str, dict[str, Any]]:
    if not outputs or not all(isinstance(each, Output) for each in outputs):
        raise PipelineError("a job needs one or more results of stream.sink(name, table)")
    needs = merged(*(each._needs for each in outputs))
    inserts = "EXECUTE STATEMENT SET BEGIN\n" + "".join(f"{each._insert};\n" for each in outputs) + "END"
    return script_of(needs, inserts), {each.name: each.code for each in needs if not each.sql}


def _pickled(codes: dict[str, Any], *, here: bool) -> bytes:
    if not codes:
        return b""
    from weir import _bundle

    return _bundle.pack(codes, here=here)


def _start(outputs: Sequence[Output], name: str, words: list[str], **how: Any) -> subprocess.Popen[bytes]:
    script, codes = _job_of(outputs)
    code = _pickled({key: each for key, each in codes.items() if isinstance(each, dict)}, here=True)
    engine, control = _engine.start("python-run", words, **how)
    control.sendall(encode([name, script, encode([code]) if how else _python_part(code)]))

    def serve() -> None:
        with control:
            serve_all(control, codes)

    threading.Thread(target=serve, daemon=True).start()
    return engine


def _relay(source: IO[bytes], target: TextIO, last: list[str]) -> None:
    """Through sys.stdout, so that a notebook shows it."""
    decoder = codecs.getincrementaldecoder("utf-8")("replace")
    with source:
        while piece := os.read(source.fileno(), 1 << 16):
            text = decoder.decode(piece)
            last[0] = (last[0] + text)[-(1 << 16) :]
            target.write(text)
            target.flush()


def _run_here(outputs: Sequence[Output], options: dict[str, Any]) -> None:
    name = options.pop("name", "job")
    words = [f"--{key.replace('_', '-')}" + ("" if value is True else f"={value}") for key, value in options.items() if value]
    engine = _start(outputs, name, words, stdout=subprocess.PIPE, stderr=subprocess.PIPE, start_new_session=True)
    said = [""]
    relays = [threading.Thread(target=_relay, args=each) for each in ((engine.stdout, sys.stdout, [""]), (engine.stderr, sys.stderr, said))]
    for relay in relays:
        relay.start()
    try:
        engine.wait()
    except KeyboardInterrupt:
        engine.send_signal(signal.SIGINT)
        engine.wait()
        raise
    finally:
        engine.kill()
        engine.wait()
        for relay in relays:
            relay.join()
    if engine.returncode != 0:
        messages = re.split(rf"^(?:{re.escape(name)}|weir): error: ", said[0], flags=re.MULTILINE)
        message = messages[-1].strip() if len(messages) > 1 else f"the engine has ended with status {engine.returncode}"
        if options.get("max_failures") == 1:  # only a second attempt goes row by row, and finds the one at fault
            message = re.sub(r" failed at (?!or after)", " failed at or after ", message, count=1)
        raise (PipelineError if engine.returncode == 2 else JobFailed)(message)


def run(*outputs: Output, **options: Any) -> None:
    """Runs a job to its end. Raises JobFailed. Ctrl-C stops it with a last checkpoint, and a second one at once.

    The options are those of every job's command line, such as parallelism=4, state_dir="state", checkpoint_interval="1s", resume=True
    and dashboard=True, and its `name`.
    """
    if _packing:
        raise PipelineError("a file that is submitted gives its job to weir.main(), not to weir.run()")
    _run_here(outputs, options)


def main(*outputs: Output) -> None:
    """Runs a job with the options of the command line, and exits if it fails. `weir submit FILE.py` runs the same job on a cluster."""
    if _packing:
        script, codes = _job_of(outputs)
        raise _Packed(script, _python_part(_pickled(codes, here=False)))
    engine = _start(outputs, sys.argv[0], sys.argv[1:])
    forwarded = (signal.SIGINT, signal.SIGTERM, signal.SIGUSR1)
    handlers = [signal.signal(number, lambda number, _: engine.send_signal(number)) for number in forwarded]
    status = engine.wait()
    for number, handler in zip(forwarded, handlers, strict=True):
        signal.signal(number, handler)
    if status != 0 or "--help" in sys.argv:
        sys.exit(128 - status if status < 0 else status)
