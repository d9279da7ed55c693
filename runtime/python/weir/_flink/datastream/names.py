"""The names of pyflink.datastream."""

from types import ModuleType

from weir._flink.api import exports
from weir._flink.common import avro_rows, csv_rows, json_rows
from weir._flink.common.job_client import CloseableIterator
from weir._flink.datastream import functions, settings, state, streams, triggers, windowed, windows
from weir._flink.datastream.connectors import file_formats, files, jdbc, kafka, memory, tables
from weir._flink.datastream.environment import StreamExecutionEnvironment
from weir._flink.datastream.runtime import contexts, handles


def _classes(*modules: ModuleType) -> dict[str, object]:
    """The public classes that the modules define."""
    found = ((module, name, each) for module in modules for name, each in vars(module).items() if isinstance(each, type))
    return {name: each for module, name, each in found if each.__module__ == module.__name__ and not name.startswith("_")}


def _aliases(target: object, names: str) -> dict[str, object]:
    return dict.fromkeys(names.split(), target)


_FUNCTIONS = _classes(functions) | exports(contexts.RuntimeContext, contexts.TimerService, KeyedStateStore=contexts.StateStore)
_STREAMS = _classes(streams, windowed) | exports(CloseableIterator)
_WINDOWS = (
    _classes(windows, triggers)
    | _aliases(windows.WindowSerializer, "TimeWindowSerializer CountWindowSerializer GlobalWindowSerializer")
    | exports(
        DynamicEventTimeSessionWindows=windows.EventTimeSessionWindows,
        DynamicProcessingTimeSessionWindows=windows.ProcessingTimeSessionWindows,
    )
)
_SETTINGS = (
    _classes(settings)
    | _aliases(settings.StateBackend, "HashMapStateBackend EmbeddedRocksDBStateBackend MemoryStateBackend JobManagerCheckpointStorage")
    | _aliases(settings.CheckpointStorage, "FileSystemCheckpointStorage FsStateBackend RocksDBStateBackend")
    | exports(ExternalizedCheckpointCleanup=settings.ExternalizedCheckpointRetention)
)
_CONNECTORS = {
    "base": _classes(tables),
    "file_system": _classes(files)
    | _aliases(files.RollingPolicy, "DefaultRollingPolicy OnCheckpointRollingPolicy")
    | exports(StreamingFileSink=files.FileSink, FileSourceBuilder=files.FileSource),
    "jdbc": _classes(jdbc),
    "kafka": _classes(kafka)
    | exports(Semantic=tables.DeliveryGuarantee, KafkaSourceBuilder=kafka.KafkaSource, KafkaSinkBuilder=kafka.KafkaSink)
    | exports(KafkaRecordSerializationSchemaBuilder=kafka.KafkaRecordSerializationSchema),
    "number_seq": _classes(memory),
}
_PARTS = {
    "connectors": {name: each for names in _CONNECTORS.values() for name, each in names.items()},
    **{f"connectors.{module}": names for module, names in _CONNECTORS.items()},
    "data_stream": _STREAMS,
    "formats.avro": _classes(avro_rows),
    "formats.csv": _classes(csv_rows, file_formats) | exports(CsvSchemaBuilder=file_formats.CsvSchema),
    "formats.parquet": _classes(file_formats),
    "formats.json": _classes(json_rows),
    "functions": _FUNCTIONS,
    "state": _classes(state, handles) | exports(BroadcastState=handles.MapState, AppendingState=handles.MergingState),
    "stream_execution_environment": exports(StreamExecutionEnvironment),
    "window": _WINDOWS,
    **dict.fromkeys(("output_tag", "time_domain", "timerservice"), _FUNCTIONS),
    **dict.fromkeys(("checkpoint_config", "checkpoint_storage", "checkpointing_mode", "execution_mode", "state_backend"), _SETTINGS),
    **dict.fromkeys(("externalized_checkpoint_retention", "slot_sharing_group", "time_characteristic"), _SETTINGS),
}
MODULES = {f"pyflink.datastream.{module}": names for module, names in _PARTS.items()} | {
    "pyflink.datastream": _FUNCTIONS | _STREAMS | _WINDOWS | _SETTINGS | exports(StreamExecutionEnvironment)
}

_THROUGH_A_TABLE = "declare a table in SQL, and convert it with to_data_stream() or from_data_stream()"
ALTERNATIVES = {
    **dict.fromkeys(("connectors", "formats"), f"if Weir's SQL has this connector or format, {_THROUGH_A_TABLE}"),
    **dict.fromkeys(
        ("AsyncDataStream", "AsyncFunction", "async_data_stream"), "call the service in map(), or use an async function in SQL"
    ),
}
