"""Starts the jobs of a PyFlink program.

Under `weir run`, each job is a child process. While the program is packed for a cluster, its jobs are only recorded, and become one script.
"""

import os
import sys
from collections.abc import Generator, Mapping, Sequence
from typing import Any, NamedTuple

from weir import _engine, running
from weir._flink import launch
from weir._flink.api import notice, unsupported
from weir._flink.common.job_client import JobClient, JobStatus
from weir._jobs.embedded import EmbeddedRun, Job
from weir._jobs.results import Results
from weir._sql import quoting
from weir._sql.script import Definition, Function, Needs, code_of, merged, script_of
from weir._wire import encode
from weir.column_types import Columns
from weir.errors import JobFailed, PipelineError

_STATE_SETTINGS = (
    "execution.checkpointing.",
    "execution.savepoint.",
    "execution.state-recovery.",
    "state.checkpoints.",
    "state.savepoints.",
)
_PATH_OPTIONS = ("--state-dir", "--checkpoint-dir", "--savepoint", "--stats")  # which two jobs cannot share


class FlinkJob(NamedTuple):
    needs: Needs
    inserts: Sequence[str]
    settings: Mapping[str, str]  # the keys and values of SET

    @staticmethod
    def of(outputs: Sequence[running.Output], settings: Mapping[str, str]) -> "FlinkJob":
        return FlinkJob(merged(*(each._needs for each in outputs)), [each._insert for each in outputs], settings)

    def statement(self) -> str:
        if len(self.inserts) <= 1:
            return "".join(self.inserts)
        return "EXECUTE STATEMENT SET BEGIN\n" + "".join(f"{each};\n" for each in self.inserts) + "END"


def runs_for_real() -> bool:
    """False while the program is packed, tried or explained. It must then have no effects besides those of its jobs' scripts."""
    return not running._packing and not any(each.startswith(("--rows-to", "--explain")) for each in launch.current.options)


def stateless(settings: Mapping[str, str]) -> dict[str, str]:
    return {key: value for key, value in settings.items() if not key.startswith(_STATE_SETTINGS)}


def time_zone_of(settings: Mapping[str, str]) -> str:
    """As in Flink, the default is the machine's."""
    if (name := settings.get("table.local-time-zone", "default")) != "default":
        return name
    name = os.environ.get("TZ", "/etc/localtime").removeprefix(":")
    name = (os.path.realpath(name) if name.startswith("/") else name).rpartition("zoneinfo/")[2]
    return name if name != "Etc/UTC" and not name.startswith("/") and os.path.isfile(f"/usr/share/zoneinfo/{name}") else "UTC"


def script_with(settings: Mapping[str, str], needs: Needs, *statements: str) -> str:
    """The defaults are those of `flink run`."""
    given = {**settings, "table.local-time-zone": time_zone_of(settings)}
    if not running._packing:  # CREATE FUNCTION can name a module beside the program
        given["python.pythonpath"] = ":".join(filter(None, [given.get("python.pythonpath"), sys.path[0]]))
    parallelism = [given.pop(key, "-1") for key in ("table.exec.resource.default-parallelism", "parallelism.default")]
    given["parallelism.default"] = next((each for each in parallelism if each != "-1"), "1")
    return "".join(f"SET {quoting.text(key)} = {quoting.text(value)};\n" for key, value in given.items()) + script_of(
        needs, *filter(None, statements)
    )


def _restarts(settings: Mapping[str, str]) -> bool:
    """As in Flink, a job without checkpoints ends at its first failure."""
    strategy = settings.get("restart-strategy.type", settings.get("restart-strategy"))
    has_directory = any(each.startswith(("--state-dir", "--checkpoint-dir")) for each in launch.current.options)
    return (has_directory or "execution.checkpointing.interval" in settings) and strategy not in ("none", "off", "disable")


def _run(job: FlinkJob, name: str, options: list[str]) -> EmbeddedRun:
    codes = {each.name: each.code for each in job.needs if not each.sql}
    functions = running._pickled({key: each for key, each in codes.items() if isinstance(each, Function)})
    sys.stdout.flush()
    return EmbeddedRun(Job(name, script_with(job.settings, job.needs, job.statement()), encode([functions]), codes, ""), options)


class _LocalJob:
    def __init__(self, job: FlinkJob, number: int) -> None:
        suffix = f"-{number}" if number > 1 else ""
        options = [each + suffix if each.partition("=")[0] in _PATH_OPTIONS else each for each in launch.current.options]
        given = {each.partition("=")[0] for each in options}
        if "--quiet" not in given:
            options.append("--quiet")
        if "--max-failures" not in given and not _restarts(job.settings):
            options.append("--max-failures=1")
        if "pipeline.name" in job.settings:  # it also names the job's directory for checkpoints
            job = job._replace(settings={**job.settings, "pipeline.name": job.settings["pipeline.name"] + suffix})
        self._run = _run(job, (launch.current.module or launch.current.file).removesuffix(".py") + suffix + ".py", options)
        self._is_cancelled = False
        self.is_reported = False  # whether the program has seen the job's failure

    def status(self) -> JobStatus:
        if not self._run.has_ended():
            return JobStatus.RUNNING
        return JobStatus.CANCELED if self._is_cancelled else JobStatus.FAILED if self._run.has_failed() else JobStatus.FINISHED

    def wait(self, seconds: float | None = None) -> None:
        if seconds is not None and not self._run.ends_within(seconds):
            raise TimeoutError(f"the job has not ended within {seconds:g} s")
        self.is_reported = True
        if self._is_cancelled:
            raise JobFailed("the job was cancelled")
        self._run.wait()

    def cancel(self) -> None:
        if not self._run.has_ended():
            self._is_cancelled = self.is_reported = True
            self._run.stop()


class _RecordedJob:
    def __init__(self, job: FlinkJob) -> None:
        self.job, self.is_awaited = job, False

    def status(self) -> JobStatus:
        return JobStatus.CREATED

    def wait(self, seconds: float | None = None) -> None:
        notice("the jobs start in their order after the program has ended, so waiting for one returns at once")
        self.is_awaited = True

    def cancel(self) -> None:
        raise unsupported("JobClient.cancel() in a submitted program", "use `weir cancel`, or run the program with `weir run`")


_local: list[_LocalJob] = []
_recorded: list[_RecordedJob] = []


def start(job: FlinkJob) -> JobClient:
    """Returns without waiting for the job."""
    if running._packing:
        _recorded.append(_RecordedJob(job))
        return JobClient(_recorded[-1])
    _local.append(_LocalJob(job, len(_local) + 1))
    return JobClient(_local[-1])


def finish() -> list[Exception]:
    """Waits for all jobs, and returns the failures that the program has not seen."""
    failures: list[Exception] = []
    for job in _local:
        try:
            if not job.is_reported:
                job.wait()
        except (JobFailed, PipelineError) as failure:
            failures.append(failure)
    return failures


def stop_all() -> None:
    for job in _local:
        job.cancel()


def recorded_script() -> tuple[str, dict[str, Any]]:
    """The recorded jobs as one script, and its Python objects. A job that the program has waited for ends before the next one starts."""
    script, needs = "", merged()
    for each in _recorded:
        known, needs = len(needs), merged(needs, each.job.needs)
        waits = {"table.dml-sync": "true"} if each.is_awaited and each is not _recorded[-1] else {}
        script += ("RESET;\n" if script else "") + script_with({**each.job.settings, **waits}, needs[known:], each.job.statement())
    return script, {each.name: each.code for each in needs if not each.sql}


def result_table(columns: Columns, code: str, *, at_end: bool) -> Definition:
    options = ", 'changes' = 'final'" if at_end else ""
    declared = ", ".join(f"{quoting.name(name)} {type_.sql}" for name, type_ in columns.items())
    return Definition(
        "weir$result", f"CREATE TEMPORARY TABLE `weir$result` ({declared}) WITH ('connector' = 'python', 'code' = '{code}'{options})"
    )


def apply(needs: Needs, settings: Mapping[str, str]) -> None:
    """Carries out the changes to external catalogs among the definitions."""
    _run(FlinkJob(needs, [], stateless(settings)), launch.current.file or "job", ["--quiet"]).wait()


def record_batches(
    needs: Needs, query: str, columns: Columns, settings: Mapping[str, str], *, at_end: bool = False, inserts: Sequence[str] = ()
) -> Generator[Any, None, None]:
    """Yields the results of a query in Arrow's format. The job starts with the iteration, and stops when the generator is closed.

    The query must be append-only, unless `at_end` asks for its final rows. `inserts` run in the same job.
    """
    if not runs_for_real():
        raise unsupported("reading a job's results in a submitted program or a trial", "write them to a table, or use plain `weir run`")
    results = Results(at_end=at_end)
    code = code_of(results)
    sink = result_table(columns, code.name, at_end=at_end)
    job = FlinkJob((*needs, code, sink), [f"INSERT INTO {quoting.name(sink.name)} {query}", *inserts], stateless(settings))
    return results.of(lambda: _run(job, launch.current.file or "job", ["--quiet", "--max-failures=1"]))


def batches(
    needs: Needs, query: str, settings: Mapping[str, str], *, at_end: bool = False, inserts: Sequence[str] = ()
) -> Generator[dict[str, list[Any]], None, None]:
    """Works like record_batches(), but yields the values of each column."""
    from weir._data import arrow

    columns = _engine.plan(script_with(settings, needs, f"CREATE TEMPORARY VIEW `weir$step` AS {query}", "DESCRIBE `weir$step`")).columns
    source = record_batches(needs, query, columns, settings, at_end=at_end, inserts=inserts)
    try:
        for batch in source:
            yield {name: arrow.values_of(column) for name, column in zip(columns, batch.columns, strict=True)}
    finally:
        source.close()
