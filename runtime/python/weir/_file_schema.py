"""Infers the columns of local files from a sample. The sources reject later values that do not fit, so a wrong guess changes no value."""

import csv
import datetime
import glob
import io
import itertools
import json
import pathlib
import re
from collections.abc import Iterator, Mapping
from typing import Any

import pyarrow as pa

from weir import _arrow
from weir.column_types import Columns, ColumnType, array_of, row_of, type_of

_FILES, _ROWS = 10, 10_000  # the sample: so many rows from each of the first files
_DAY, _CLOCK = r"\d{4}-\d\d-\d\d", r"[T ]\d\d:\d\d(:\d\d(\.\d+)?)?"
_TIMES = {
    _DAY: type_of(datetime.date),
    _DAY + _CLOCK: type_of(datetime.datetime),
    _DAY + _CLOCK + r"(Z|[+-]\d\d:?\d\d)": ColumnType("TIMESTAMP_LTZ(6)", 6),
}
# Codes with leading zeros and integers beyond 64 bits stay strings.
_CSV_VALUES = {
    r"(?i:true|false)": type_of(bool),
    r"-?(0|[1-9]\d{0,17}|[1-8]\d{18})": type_of(int),
    r"-?((0|[1-9]\d{0,14})(\.\d*)?|\.\d+)([eE][+-]?\d+)?|-?(?i:inf|nan)": type_of(float),
} | _TIMES
ERRORS = (OSError, csv.Error, *_arrow.CONVERSION_ERRORS)


def columns_in(options: Mapping[str, Any]) -> Columns:
    """Returns no columns for other formats, or if there is no data. Raises one of ERRORS."""
    files = list(itertools.islice(_files(str(options["path"]).removeprefix("file://")), _FILES))
    if options.get("format") == "parquet" and files:
        from pyarrow import parquet

        schema = pa.unify_schemas([parquet.read_schema(file) for file in files], promote_options="permissive")
        return {field.name: _arrow.column_type(field.name, field.type) for field in schema}
    if options.get("format") == "json":
        return _json_fields([row for file in files for row in _json_rows(file)])
    if options.get("format") == "csv" and str(options.get("csv.header")).lower() == "true":
        return _csv_columns(files, options)
    return {}


def _files(path: str) -> Iterator[pathlib.Path]:
    for match in map(pathlib.Path, sorted(glob.glob(path, recursive=True)) or [path]):
        for file in sorted(match.rglob("*")) if match.is_dir() else [match]:
            if file.is_file() and not any(part.startswith((".", "_")) for part in file.relative_to(match).parts):
                yield file


def _open(file: pathlib.Path) -> io.TextIOWrapper:
    return io.TextIOWrapper(pa.input_stream(file), "utf-8-sig", newline="")  # pyarrow decompresses by the file's extension


def _text_type(texts: set[str], patterns: dict[str, ColumnType]) -> ColumnType:
    fitting = (type_ for pattern, type_ in patterns.items() if texts and all(map(re.compile(pattern, re.ASCII).fullmatch, texts)))
    return next(fitting, type_of(str))


def _csv_columns(files: list[pathlib.Path], options: Mapping[str, Any]) -> Columns:
    delimiter, quote = options.get("csv.field-delimiter", ",").replace("\\t", "\t"), options.get("csv.quote-character", '"')
    texts: dict[str, set[str]] = {}
    for file in files:
        with _open(file) as lines:
            rows = csv.reader(lines, delimiter=delimiter, quotechar=quote)
            columns = [texts.setdefault(name, set()) for name in next(rows, [])]
            for row in itertools.islice(rows, _ROWS):
                for column, text in zip(columns, row, strict=False):
                    column.add(text)
    return {name: _text_type(each - {options.get("csv.null-literal", "")}, _CSV_VALUES) for name, each in texts.items() if name}


def _json_rows(file: pathlib.Path) -> list[Any]:
    with _open(file) as lines:
        rows = [json.loads(line) for line in itertools.islice(lines, _ROWS) if line.strip()]
    if not all(isinstance(row, dict) for row in rows):
        raise ValueError(f"a line of {file} is not a JSON object")
    return rows


def _json_fields(rows: list[dict[str, Any]]) -> Columns:
    values: dict[str, list[Any]] = {}
    for row in rows:
        for name, value in row.items():
            values.setdefault(name, []).append(value)
    return {name: _json_type(each) for name, each in values.items()}


def _json_type(values: list[Any]) -> ColumnType:
    values = [value for value in values if value is not None]
    classes = set(map(type, values))
    if classes == {dict} and any(values):
        return row_of(_json_fields(values))
    if classes == {list}:
        return array_of(_json_type([each for value in values for each in value]))
    if classes == {str}:
        return _text_type(set(values), _TIMES)
    if classes == {bool} or (classes == {int} and all(-(2**63) <= value < 2**63 for value in values)):
        return type_of(classes.pop())
    return type_of(float if classes in ({float}, {int, float}) else str)
