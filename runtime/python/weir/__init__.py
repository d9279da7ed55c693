"""Stream processing: pipelines are written in Python, and their operators run in C++.

    readings = weir.source("readings", weir.Csv("readings.csv", host=str, cpu=float, at=weir.Time))
    load = readings.event_time("at", "5s").key_by("host").window(weir.tumbling("10min")).aggregate("load", cpu=weir.mean("cpu"))
    weir.main(load.filter(weir.col.cpu > 0.9).sink("alerts", weir.JsonFile("alerts")))

help() tells more of
    weir.Stream, weir.KeyedStream    the steps, and results as lists or data frames
    weir.connectors, weir.sources    files, topics, servers, rows in memory, and SQL
    weir.functions, weir.state       functions of your own, with state and timers
    weir.custom_sources, weir.custom_sinks, weir.concurrency
    weir.learning, weir.models       online learners, and models of ONNX and XGBoost
    weir.expressions, weir.aggregates, weir.windows, weir.column_types
    weir.running                     options, checkpoints and clusters
"""

from weir import _aliases
from weir.aggregates import count, count_distinct, max, mean, min, stddev, sum, values
from weir.batches import Batch
from weir.column_types import Decimal, Float32, Instant, Int32, Time, schema
from weir.concurrency import concurrent
from weir.connectors import Console, Csv, Delta, Faker, Http, HttpIngest, Iceberg, JsonFile, Kafka, Metadata, Parquet, Socket, Table
from weir.custom_sinks import Task
from weir.custom_sources import CustomSource
from weir.databases import Database, Mirror
from weir.errors import JobFailed, PipelineError
from weir.expressions import Expression, call, col, expr, lit
from weir.functions import Row, batch, row
from weir.keyed import KeyedStream
from weir.learning import (
    Adwin,
    HalfSpaceTrees,
    HoeffdingTree,
    KMeans,
    LinearRegression,
    LogisticRegression,
    MatrixFactorization,
    StandardScaler,
)
from weir.models import Model, RemoteModel
from weir.project_files import project_file
from weir.query import Query
from weir.running import Output, main, option, run
from weir.sources import from_rows, source, sql
from weir.sql_functions import udaf, udf, udtf
from weir.state import Context, List, Map, Pickled, Value
from weir.stream import Source, Stream
from weir.windowed import WindowedStream
from weir.windows import count_window, session, sliding, tumbling

_aliases.install()

__all__ = [
    "Adwin",
    "Batch",
    "Console",
    "Context",
    "Csv",
    "CustomSource",
    "Database",
    "Decimal",
    "Expression",
    "Faker",
    "Float32",
    "HalfSpaceTrees",
    "HoeffdingTree",
    "Http",
    "HttpIngest",
    "Instant",
    "Int32",
    "JobFailed",
    "JsonFile",
    "KMeans",
    "Kafka",
    "KeyedStream",
    "LinearRegression",
    "List",
    "LogisticRegression",
    "Map",
    "MatrixFactorization",
    "Metadata",
    "Mirror",
    "Model",
    "Output",
    "Parquet",
    "Delta",
    "Iceberg",
    "Pickled",
    "PipelineError",
    "Query",
    "RemoteModel",
    "Row",
    "Socket",
    "Source",
    "StandardScaler",
    "Stream",
    "Table",
    "Task",
    "Time",
    "Value",
    "WindowedStream",
    "batch",
    "call",
    "col",
    "concurrent",
    "count",
    "count_distinct",
    "count_window",
    "expr",
    "from_rows",
    "lit",
    "main",
    "max",
    "mean",
    "min",
    "option",
    "project_file",
    "row",
    "run",
    "schema",
    "session",
    "sliding",
    "source",
    "sql",
    "stddev",
    "sum",
    "tumbling",
    "udaf",
    "udf",
    "udtf",
    "values",
]
