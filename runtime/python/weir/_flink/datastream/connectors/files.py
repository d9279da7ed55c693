"""FileSource and FileSink, as tables of the connector filesystem."""

import dataclasses
from collections.abc import Mapping
from typing import Any, Self

from weir._flink.api import Api, OwnBuilder, notice, unsupported
from weir._flink.common.java_values import text_of
from weir._flink.common.serialization import Encoder, Format, charset_of
from weir._flink.common.time import Duration
from weir._flink.common.typeinfo import PICKLED, STRING, TypeInformation
from weir._flink.datastream.connectors.tables import Sink, Source, sink_table, source_table
from weir._flink.datastream.graph import SinkTable, SourceTable

_NAMES = "Weir writes the files directly into the sink's directory and names them part-*, without buckets, prefix and suffix"


class StreamFormat(Api):
    def __init__(self, format: Format) -> None:
        self._format = format

    @staticmethod
    def text_line_format(charset_name: str = "UTF-8") -> "StreamFormat":
        charset = charset_of(charset_name)
        return StreamFormat(Format.raw(STRING, lambda line: ((line or b"").decode(charset, "replace"),)))

    def _table(self, path: str, options: Mapping[str, str]) -> SourceTable:
        """One task reads the files, since several would divide a file and lose the order of its lines."""
        given = {"connector": "filesystem", "path": path, "scan.parallelism": "1", **options}
        return source_table(self._format, given, is_bounded="source.monitor-interval" not in options)


class FileSource(Source, OwnBuilder):
    _tuning = ("set_split_assigner",)

    def __init__(self, stream_format: StreamFormat, *paths: str) -> None:
        self._format, self._paths = stream_format, paths
        self._options: dict[str, str] = {}

    @staticmethod
    def for_record_stream_format(stream_format: StreamFormat, *paths: str) -> "FileSource":
        return FileSource(stream_format, *paths)

    @staticmethod
    def for_bulk_file_format(bulk_format: StreamFormat, *paths: str) -> "FileSource":
        return FileSource(bulk_format, *paths)

    def monitor_continuously(self, discovery_interval: Duration) -> Self:
        self._options = {"source.monitor-interval": f"{discovery_interval.to_milliseconds()} ms"}
        return self

    def process_static_file_set(self) -> Self:
        self._options = {}
        return self

    def _tables(self) -> list[SourceTable]:
        return [self._format._table(path, self._options) for path in self._paths]


@dataclasses.dataclass
class RollingPolicy:
    options: Mapping[str, str]

    @staticmethod
    def default_rolling_policy(part_size: int = 128 << 20, rollover_interval: int = 60_000, inactivity_interval: int = 60_000) -> Any:
        limits = {
            "file-size": str(part_size),
            "rollover-interval": f"{rollover_interval} ms",
            "inactivity-interval": f"{inactivity_interval} ms",
        }
        return RollingPolicy({f"sink.rolling-policy.{name}": value for name, value in limits.items()})

    @staticmethod
    def on_checkpoint_rolling_policy() -> Any:
        return RollingPolicy({"auto-compaction": "true"})


class OutputFileConfig(OwnBuilder):
    def __init__(self, part_prefix: str = "part", part_suffix: str = "") -> None:
        pass

    @staticmethod
    def builder() -> "OutputFileConfig":
        return OutputFileConfig()

    def with_part_prefix(self, *name: str, **named: str) -> Self:
        return self

    with_part_suffix = with_part_prefix


class BucketAssigner(Api):
    @staticmethod
    def base_path_bucket_assigner() -> "BucketAssigner":
        return BucketAssigner()

    @staticmethod
    def date_time_bucket_assigner(format_str: str = "", timezone_id: str | None = None) -> "BucketAssigner":
        return BucketAssigner()


class FileSink(Sink, OwnBuilder):
    _tuning = ("with_bucket_check_interval", "enable_compact", "disable_compact")

    def __init__(self, base_path: str, writer: Any, policy: RollingPolicy) -> None:
        self._path, self._writer, self._policy = base_path, writer, policy

    @staticmethod
    def for_row_format(base_path: str, encoder: Encoder) -> "FileSink":
        return FileSink(base_path, encoder, RollingPolicy.default_rolling_policy())

    @staticmethod
    def for_bulk_format(base_path: str, writer_factory: Any) -> "FileSink":
        return FileSink(base_path, writer_factory, RollingPolicy.on_checkpoint_rolling_policy())

    def with_rolling_policy(self, rolling_policy: RollingPolicy) -> Self:
        self._policy = rolling_policy
        return self

    def with_output_file_config(self, *naming: object, **named: object) -> Self:
        return self

    with_bucket_assigner = with_output_file_config

    def _table(self, type_: TypeInformation) -> SinkTable:
        notice(_NAMES)
        return sink_table(self._format(type_), {"connector": "filesystem", "path": self._path, **self._policy.options})

    def _format(self, type_: TypeInformation) -> Format:
        if not isinstance(self._writer, Encoder):
            format: Format = self._writer._writing(type_)
            return format
        if type_ == PICKLED:
            raise unsupported("writing pickled elements as text, for which PyFlink writes addresses", "pass output_type to the step before")
        text, charset = text_of(type_), self._writer._charset
        return Format.raw(type_, lambda element: text(element).encode(charset, "replace"))
