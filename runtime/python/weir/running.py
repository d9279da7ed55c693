"""Runs a job, either in a child process or, with `weir submit FILE.py`, on a cluster."""

import contextlib
import datetime
import os
import signal
import sys
from collections.abc import Callable, Sequence
from typing import Any

from weir import _engine
from weir._jobs.embedded import EmbeddedRun, Job
from weir._sql import quoting
from weir._sql.script import Definition, Function, Needs, merged, script_of, setting
from weir._wire import encode
from weir.column_types import Columns
from weir.connectors import Options, Path, Table
from weir.errors import PipelineError

_TRUTH = dict.fromkeys(("true", "yes", "on", "1"), True) | dict.fromkeys(("false", "no", "off", "0", ""), False)
_asked: dict[str, tuple[str, str, int]] = {}  # the options' help and values, and whether they are required
_packing = ""  # the absolute path of the job's file while the job is packed for a cluster; see _processes/pack.py


class _Packed(BaseException):
    """Aborts the execution of the job's file, carrying its script and its Python part."""


class Output:
    """A stream together with its sink. Stream.sink returns it, and weir.main() or weir.run() runs it."""

    def __init__(self, name: str, table: Table, columns: Columns, query: str, needs: Needs, unsorted: str | None = None) -> None:
        self._needs = merged(needs, [Definition(name, table._as_sink()._definition(name, columns))])
        self._insert = table._insert(name, query)
        self._unsorted_insert = table._insert(name, unsorted or query)
        _engine.plan(script_of(self._needs, self._insert))


def option(name: str, default: Any = None, help: str = "", type: Callable[[str], Any] | None = None) -> Any:
    """Returns the value of `--NAME VALUE`, or on a cluster of `--set NAME=VALUE`. An option without a default is required.

    `type` converts the string; a default that is not a string is returned unchanged. Without `type`, a default that is a bool or a number
    determines the type. A bool is written as true or false, yes or no, on or off, or 1 or 0.
    """
    words = [part for word in sys.argv[1:] for part in (word.split("=", 1) if word.startswith("--") else [word])]
    if f"--{name}" in words[:-1]:
        text = words[words.index(f"--{name}") + 1]
    elif f"--{name}" in words:
        raise SystemExit(f"the option --{name} needs a value")
    elif default is not None or "--help" in words:
        text = "0" if default is None else str(default)
    else:
        raise SystemExit(f"the option --{name} is required" + (f": {help}" if help else ""))
    _asked[name] = (help, text, int(default is None))
    if not isinstance(default, str | None) and text == str(default):
        return default
    if type is bool or (type is None and isinstance(default, bool)):
        if text.lower() not in _TRUTH:
            raise SystemExit(f"the option --{name} must be true or false, not '{text}'")
        return _TRUTH[text.lower()]
    if type is None and isinstance(default, int | float):
        for number in (int, float) if isinstance(default, int) else (float,):
            with contextlib.suppress(ValueError):
                return number(text)
    return type(text) if type else text


def _python_part(code: bytes) -> bytes:
    """See runtime/shell/python/python_job.hpp."""
    return encode([code, *(part for name, asked in _asked.items() for part in (name, *asked))])


def _option_text(value: object) -> str:
    return f"{quoting.milliseconds(value)}ms" if isinstance(value, datetime.timedelta) else str(value)


def _settings(time_zone: str | None, whole_transactions: bool | None, others: Options | None) -> Needs:
    named = {"table.local-time-zone": time_zone, "weir.whole-transactions": whole_transactions}
    given = {**(others or {}), **{key: value for key, value in named.items() if value is not None}}
    settings = tuple(setting(quoting.text(key), quoting.text(_option_text(value))) for key, value in given.items())
    if others:
        _engine.plan(script_of(settings))
    return settings


def _job_of(outputs: Sequence[Output], settings: Needs, *, unsorted: bool = False) -> tuple[str, dict[str, Any]]:
    if not outputs or not all(isinstance(each, Output) for each in outputs):
        raise PipelineError("a job needs at least one sink; pass the results of stream.sink(name, table)")
    needs = merged(*(each._needs for each in outputs))
    statements = (each._unsorted_insert if unsorted else each._insert for each in outputs)
    inserts = "EXECUTE STATEMENT SET BEGIN\n" + "".join(f"{statement};\n" for statement in statements) + "END"
    overridden = {each.name for each in settings}
    needs = (*settings, *(each for each in needs if each.name not in overridden))
    return script_of(needs, inserts), {each.name: each.code for each in needs if not each.sql}


def _pickled(codes: dict[str, Any]) -> bytes:
    if not codes:
        return b""
    from weir._shipping import bundle

    return bundle.pack(codes, None)


def _job_here(outputs: Sequence[Output], name: str, settings: Needs, wrap: Callable[[bytes], bytes]) -> Job:
    script, codes = _job_of(outputs, settings)
    functions = {key: each for key, each in codes.items() if isinstance(each, Function)}
    unsorted, _ = _job_of(outputs, settings, unsorted=True)  # for state that releases up to 0.11 have stored
    return Job(name, script, wrap(_pickled(functions)), codes, "" if unsorted == script else unsorted)


def _embedded(outputs: Sequence[Output], options: dict[str, Any]) -> EmbeddedRun:
    given = {key.replace("_", "-"): value for key, value in options.items() if value is not None and value is not False}
    given.pop("whole-transactions", None)
    settings = _settings(given.pop("time-zone", None), options.get("whole_transactions"), given.pop("settings", None))
    job = _job_here(outputs, given.pop("name", "job"), settings, lambda code: encode([code]))
    return EmbeddedRun(job, [f"--{key}" if value is True else f"--{key}={_option_text(value)}" for key, value in given.items()])


def run(*outputs: Output, **options: Any) -> None:
    """Runs a job to its end, and raises JobFailed if it fails. Ctrl-C stops it with a final checkpoint; a second Ctrl-C stops it at once.

    The options are those of the command line, such as parallelism=4, state_dir="state", checkpoint_interval="1s", resume=True and
    dashboard=True, as well as the job's `name`, `time_zone`, `whole_transactions` and `settings`; see weir.main().
    checkpoint_dir="s3://bucket/path" uploads the checkpoints, with `settings` such as {"s3.endpoint": URL}.
    """
    if _packing:
        raise PipelineError("a submitted file must pass its job to weir.main(), not to weir.run()")
    _embedded(outputs, options).wait()


def main(
    *outputs: Output,
    time_zone: str | None = None,
    whole_transactions: bool | None = None,
    settings: Options | None = None,
    files: Sequence[Path] = (),
) -> None:
    """Runs a job with the options of the command line, and exits if it fails. `weir submit FILE.py` runs the same job on a cluster.

    The job's time zone is UTC on every machine, unless `time_zone` names another, such as "Europe/Berlin". It decides how a Time compares
    with an Instant, and where windows over an Instant begin.

    A job that reads a database's changes publishes only whole source transactions, and commits its sinks to one database together.
    `whole_transactions` turns that on or off for any job.

    `settings` has the keys and values of SQL's SET statement, as in {"table.exec.state.ttl": "1 h"}.

    `weir submit` ships the job's project. `files` adds files, directories or glob patterns, relative to the job's file.

    In a notebook it is weir.run(), with the options of `%run FILE.py` if there are any.
    """
    statements = _settings(time_zone, whole_transactions, settings)
    if _packing:
        from weir._shipping import bundle, project

        script, codes = _job_of(outputs, statements)
        named = [files] if isinstance(files, str | os.PathLike) else files
        raise _Packed(script, _python_part(bundle.pack(codes, project.collect(_packing, script, named)) if codes else b""))
    if "ipykernel" in sys.modules:
        in_cell = "ipykernel" in sys.argv[0] or not os.path.isfile(sys.argv[0]) or sys.argv[1:2] == ["-f"]
        name, *words = ["job"] if in_cell else sys.argv
        return EmbeddedRun(_job_here(outputs, name, statements, _python_part), words).wait()
    engine = _job_here(outputs, sys.argv[0], statements, _python_part).start(sys.argv[1:])
    forwarded = (signal.SIGINT, signal.SIGTERM, signal.SIGUSR1)
    handlers = [signal.signal(number, lambda number, _: engine.send_signal(number)) for number in forwarded]
    status = engine.wait()
    for number, handler in zip(forwarded, handlers, strict=True):
        signal.signal(number, handler)
    if status != 0 or "--help" in sys.argv:
        sys.exit(128 - status if status < 0 else status)
