"""StreamExecutionEnvironment, which collects a program's operators and runs them as a job."""

import json
import pickle
from collections.abc import Generator, Iterable, Sequence
from typing import Any, Self

from weir._flink import jobs
from weir._flink.api import Api, notice, unsupported
from weir._flink.common.coders import collected
from weir._flink.common.configuration import Configuration
from weir._flink.common.job_client import JobClient, JobExecutionResult
from weir._flink.common.typeinfo import TypeInformation, declared
from weir._flink.common.watermarks import WatermarkStrategy
from weir._flink.datastream.connectors import files, memory, sockets
from weir._flink.datastream.graph import Kind, Node, SinkTable, SourceTable
from weir._flink.datastream.planner import Plan
from weir._flink.datastream.runtime.contexts import Task
from weir._flink.datastream.runtime.encoding import Snapshot
from weir._flink.datastream.settings import CheckpointConfig, ExecutionConfig, RuntimeExecutionMode, TimeCharacteristic, milliseconds_in
from weir._flink.datastream.streams import DataStream
from weir._sql.script import HIDDEN, Needs, merged
from weir._state_encoding import pickling
from weir.column_types import type_of
from weir.errors import PipelineError

_DEFAULT_MAX_PARALLELISM = 128
_BUNDLE_MS = 1000  # PyFlink's default for how long a Python operator holds back elements and watermarks
_NEVER_MS = 10**12


def _waits_for_idle_tasks(node: Node) -> bool:
    """Whether Flink's watermarks would stop here if a task had no partition of a topic."""
    strategy = node.detail if node.kind is Kind.WATERMARKS else node.strategy
    if not strategy or strategy._idle_ms:
        return False
    return any(each.kind is Kind.SOURCE and each.detail.options.get("connector") == "kafka" for each in node.lineage())


class _JavaEnvironment(Api):
    """The methods that programs call on the Java object, because PyFlink does not expose them."""

    def __init__(self, environment: "StreamExecutionEnvironment") -> None:
        self._environment = environment

    def getConfiguration(self) -> Configuration:
        return self._environment._configuration

    def socketTextStream(self, hostname: str, port: int, delimiter: str = "\n", max_retries: int = 0) -> DataStream:
        return self._environment._read([sockets.table_of(hostname, port, delimiter, max_retries)], "Socket Stream")


class StreamExecutionEnvironment(Api):
    _tuning = (
        *("set_buffer_timeout", "disable_operator_chaining", "register_slot_sharing_group", "enable_changelog_state_backend"),
        *("add_default_kryo_serializer", "register_type_with_kryo_serializer", "register_type", "set_default_local_parallelism"),
        "register_cached_file",  # only functions in Java can read such a file
    )
    _alternatives = {  # noqa: RUF012
        "create_input": "read the files with FileSource, or read a table and convert it with to_data_stream()",
        "socket_text_stream": "PyFlink lacks it too; read a table of the connector socket, and convert it with to_data_stream()",
    }

    def __init__(self, configuration: Configuration | None = None) -> None:
        self._configuration = Configuration.initial().add_all(configuration or Configuration())
        self._config, self._checkpoints = ExecutionConfig(self._configuration), CheckpointConfig(self._configuration)
        self._state_backend: Any = None
        self._pending: dict[Node, bool] = {}  # the operators of the next job, and whether a table reads them
        self._attached: list[jobs.FlinkJob] = []  # statement sets that are part of it
        self._table_settings: list[Any] = []  # functions that return those of the table environments whose tables it reads

    @staticmethod
    def get_execution_environment(configuration: Configuration | None = None) -> "StreamExecutionEnvironment":
        return StreamExecutionEnvironment(configuration)

    @property
    def _j_stream_execution_environment(self) -> _JavaEnvironment:
        return _JavaEnvironment(self)

    def _set(self, key: str, value: object) -> Self:
        self._configuration.set_string(key, value)
        return self

    def configure(self, configuration: Configuration) -> None:
        self._configuration.add_all(configuration)

    def get_config(self) -> ExecutionConfig:
        return self._config

    def get_checkpoint_config(self) -> CheckpointConfig:
        return self._checkpoints

    def set_parallelism(self, parallelism: int) -> Self:
        return self._set("parallelism.default", parallelism)

    def get_parallelism(self) -> int:
        return self._config.get_parallelism()

    def set_max_parallelism(self, max_parallelism: int) -> Self:
        return self._set("pipeline.max-parallelism", max_parallelism)

    def get_max_parallelism(self) -> int:
        return self._config.get_max_parallelism()

    def set_runtime_mode(self, execution_mode: RuntimeExecutionMode) -> Self:
        return self._set("execution.runtime-mode", execution_mode.name)

    def set_stream_time_characteristic(self, characteristic: TimeCharacteristic) -> None:
        if characteristic is TimeCharacteristic.IngestionTime:
            raise unsupported("TimeCharacteristic.IngestionTime", "assign timestamps with a TimestampAssigner that reads the clock")
        self._config.set_auto_watermark_interval(200 if characteristic is TimeCharacteristic.EventTime else 0)

    def enable_checkpointing(self, interval: int, mode: object = None) -> Self:
        self._checkpoints.set_checkpoint_interval(interval)
        if mode:
            self._checkpoints._tuned["checkpointing_mode"] = mode
        return self

    def get_checkpoint_interval(self) -> int:
        return self.get_checkpoint_config().get_checkpoint_interval()

    def get_checkpointing_mode(self) -> Any:
        return self.get_checkpoint_config().get_checkpointing_mode()

    def set_state_backend(self, state_backend: Any) -> Self:
        self._state_backend = state_backend
        self._checkpoints.set_checkpoint_storage(state_backend)
        return self

    def get_state_backend(self) -> Any:
        return self._state_backend

    def is_unaligned_checkpoints_enabled(self) -> bool:
        return bool(self._checkpoints.is_unaligned_checkpoints_enabled())

    def get_stream_time_characteristic(self) -> TimeCharacteristic:
        return TimeCharacteristic.EventTime if self._config.get_auto_watermark_interval() else TimeCharacteristic.ProcessingTime

    def set_default_savepoint_directory(self, directory: str) -> Self:
        return self._set("execution.checkpointing.savepoint-dir", directory)

    def get_default_savepoint_directory(self) -> Any:
        return self._configuration.get_string("execution.checkpointing.savepoint-dir", None)

    def set_restart_strategy(self, restart_strategy_configuration: Any) -> None:
        self._config.set_restart_strategy(restart_strategy_configuration)

    def add_jars(self, *jars_path: str) -> None:
        self._set("pipeline.jars", ";".join(filter(None, [self._configuration.get_string("pipeline.jars", ""), *jars_path])))

    add_classpaths = add_jars

    def add_python_file(self, file_path: str) -> None:
        self._set("python.files", ",".join(filter(None, [file_path, self._configuration.get_string("python.files", "")])))

    def add_python_archive(self, archive_path: str, target_dir: str | None = None) -> None:
        self._set("python.archives", archive_path)

    def set_python_executable(self, python_exec: str) -> None:
        self._set("python.executable", python_exec)

    def set_python_requirements(self, requirements_file_path: str, requirements_cache_dir: str | None = None) -> None:
        notice(f"Weir does not install {requirements_file_path}; install its packages where the job runs")

    def is_chaining_enabled(self) -> bool:
        return True

    def close(self) -> None:
        pass

    def _read(self, tables: Sequence[SourceTable], name: str, strategy: WatermarkStrategy | None = None) -> DataStream:
        nodes = [Node(Kind.SOURCE, [], each.type, name, Snapshot(each.decode), each, strategy) for each in tables]
        first, *others = (DataStream(self, node) for node in nodes)
        return first.union(*others) if others else first

    def from_collection(self, collection: Iterable[Any], type_info: TypeInformation | None = None) -> DataStream:
        return self._read([memory.table_of(collection, declared(type_info))], "Collection Source")

    def read_text_file(self, file_path: str, charset_name: str = "UTF-8") -> DataStream:
        return self._read([files.StreamFormat.text_line_format(charset_name)._table(file_path, {})], "Text File Source")

    def add_source(self, source_func: Any, source_name: str = "Custom Source", type_info: TypeInformation | None = None) -> DataStream:
        return self.from_source(source_func, WatermarkStrategy.no_watermarks(), source_name, type_info)

    def from_source(self, source: Any, watermark_strategy: WatermarkStrategy, source_name: str, type_info: object = None) -> DataStream:
        if not hasattr(source, "_tables"):
            raise unsupported(f"the source {type(source).__name__}", "PyFlink has no sources in Python; use flat_map() on a collection")
        if watermark_strategy._assigner:
            notice("as in PyFlink, from_source() ignores the timestamp assigner; pass it to assign_timestamps_and_watermarks() instead")
        return self._read(source._tables(), source_name, None if watermark_strategy._out_of_orderness_ms is None else watermark_strategy)

    def _add(self, node: Node) -> None:
        self._pending[node] = False

    def _settings(self) -> dict[str, str]:
        settings = self._configuration.to_dict()
        for more in (*(each() for each in self._table_settings), *(each.settings for each in self._attached)):
            settings |= more
        return settings

    def _is_batch(self, roots: Sequence[Node]) -> bool:
        mode = self._settings().get("execution.runtime-mode", "STREAMING").upper()
        is_bounded = all(each.detail.is_bounded for root in roots for each in root.lineage() if each.kind is Kind.SOURCE)
        if mode == "BATCH" and not is_bounded:
            raise PipelineError("the runtime mode is BATCH, but a source is unbounded; set the mode STREAMING, or give the source an end")
        return is_bounded and mode != "STREAMING"

    def _plan(self, roots: Sequence[Node], prefix: str = "") -> Plan:
        most = self.get_max_parallelism() if self.get_max_parallelism() > 0 else _DEFAULT_MAX_PARALLELISM
        task = Task(self._config.get_global_job_parameters(), most, self._is_batch(roots), parallelism=self.get_parallelism())
        bundle_ms = milliseconds_in(self._configuration, "python.fn-execution.bundle.time", _BUNDLE_MS)
        return Plan(roots, task, max(self._config.get_auto_watermark_interval() or _NEVER_MS, bundle_ms), prefix)

    def _query_of(self, node: Node, sink: SinkTable) -> tuple[str, Needs]:
        """For a table that reads the stream. Its operators then run in the table's jobs."""
        self._pending |= {each: True for each in node.lineage() if each in self._pending}
        plan = self._plan([end := Node(Kind.SINK, [node], node.type, "Table", detail=sink)], HIDDEN)
        return plan.queries[end], plan.needs

    def _job(self, name: str | None, *ends: Node) -> tuple[jobs.FlinkJob, Plan]:
        """Like Flink, it also runs the operators that lead to no sink."""
        roots = [*(node for node, is_read in self._pending.items() if not is_read), *ends]
        if not roots and not self._attached and not (roots := list(self._pending)):
            raise PipelineError("the job has no operators; add a sink such as print() to a stream before execute()")
        plan, settings = self._plan(roots), self._settings()
        settings["execution.runtime-mode"] = "BATCH" if self._is_batch(roots) else "STREAMING"
        if name:
            settings["pipeline.name"] = name
        single = [node.name for node in plan.nodes if node.parallelism == 1 and node.operator and node.kind is not Kind.SOURCE]
        if single and self.get_parallelism() > 1:
            notice(f"the operator '{single[0]}' has the parallelism 1, so the whole job has; Weir sets the parallelism for each job")
            settings["parallelism.default"] = "1"
        elif self.get_parallelism() > 1 and any(map(_waits_for_idle_tasks, plan.nodes)):
            notice("if a topic has fewer partitions than the job has tasks, event time advances, whereas in Flink it needs with_idleness()")
        needs = merged(plan.needs, *(each.needs for each in self._attached))
        return jobs.FlinkJob(needs, [*plan.inserts, *(insert for each in self._attached for insert in each.inserts)], settings), plan

    def _take_job(self, name: str | None, *ends: Node) -> tuple[jobs.FlinkJob, Plan]:
        job = self._job(name, *ends)
        self._pending, self._attached = {}, []
        return job

    def execute_async(self, job_name: str | None = None) -> JobClient:
        return jobs.start(self._take_job(job_name)[0])

    def execute(self, job_name: str | None = None) -> JobExecutionResult:
        result: JobExecutionResult = self.execute_async(job_name).get_job_execution_result().result()
        return result

    def get_execution_plan(self) -> str:
        notice("get_execution_plan() lists the program's operators, but not Flink's internal ones")
        ids = {node: number for number, node in enumerate(dict.fromkeys(each for root in self._pending for each in root.lineage()), 1)}
        nodes = [
            {
                "id": ids[node],
                "type": node.name,
                "parallelism": self.get_parallelism(),
                "predecessors": [{"id": ids[each]} for each in node.inputs],
            }
            for node in ids
        ]
        return json.dumps({"nodes": nodes}, indent=2)

    def _collect(self, node: Node, name: str | None) -> Generator[Any, None, None]:
        sink = SinkTable({"value": type_of(bytes)}, lambda element, _: (pickling.dumps(element),))
        job, plan = self._take_job(name, end := Node(Kind.SINK, [node], node.type, "Collect", detail=sink))
        batches = jobs.batches(job.needs, plan.queries[end], job.settings, inserts=job.inserts)

        def elements() -> Generator[Any, None, None]:
            try:
                yield from (collected(pickle.loads(each), node.type) for batch in batches for each in batch["value"])
            finally:
                batches.close()

        return elements()
