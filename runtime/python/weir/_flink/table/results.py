"""The results of statements and queries."""

import datetime
import itertools
from collections.abc import Generator, Iterable, Sequence
from typing import Any

from weir._flink import jobs
from weir._flink.api import Api, unsupported
from weir._flink.common.java_values import printed_float
from weir._flink.common.job_client import CloseableIterator, JobClient, JobStatus
from weir._flink.table import display, types
from weir._flink.table.schema import ResolvedSchema, TableSchema
from weir._flink.table.session import Session
from weir._servers.sql_function_server import _zone_named
from weir._sql import quoting, tokens
from weir._udf.flink_values import Row, RowKind
from weir.column_types import ColumnType
from weir.errors import PipelineError

_OPERATION = "weir$operation"


class ResultKind:
    SUCCESS, SUCCESS_WITH_CONTENT = range(2)


class TableResult(Api):
    """The result of a statement that is not a query. Without a heading, it is OK."""

    def __init__(self, heading: Sequence[str] = (), rows: Sequence[Sequence[Any]] = (), client: JobClient | None = None) -> None:
        self._heading, self._rows, self._client = heading, rows, client

    def get_job_client(self) -> JobClient | None:
        return self._client

    def wait(self, timeout_ms: int | None = None) -> None:
        if self._client:
            self._client._execution.wait(timeout_ms / 1000 if timeout_ms else None)

    def get_result_kind(self) -> Any:
        return ResultKind.SUCCESS_WITH_CONTENT if self._heading else ResultKind.SUCCESS

    def _schema(self, class_: Any) -> Any:
        names = self._heading or ["result"]
        return class_(names, [types.BigIntType() if self._client else types.DataTypes.STRING()] * len(names))

    def get_table_schema(self) -> Any:
        return self._schema(TableSchema)

    def get_resolved_schema(self) -> Any:
        return self._schema(ResolvedSchema)

    def collect(self) -> CloseableIterator:
        self.wait()
        return CloseableIterator(iter([Row(*row) for row in (self._rows if self._heading else [["OK"]])]))

    def print(self) -> None:
        self.wait()
        if self._client or self._heading == ["result"]:  # an INSERT, or a text such as a plan
            print(*self._rows[0], sep=", ", flush=True)
        elif self._heading:
            display.print_table(self._heading, [[str(value) for value in row] for row in self._rows])
        else:
            print("OK", flush=True)


def _python_value(value: Any, type_: ColumnType, zone: datetime.tzinfo) -> Any:
    if value is None:
        return None
    match type_.kind:
        case "ROW":
            return Row(*(_python_value(value[name], each, zone) for name, each in type_.fields.items()))
        case "ARRAY":
            return [_python_value(each, type_.element, zone) for each in value]
        case "MAP":
            keys, items = type_.element.fields.values()
            return {_python_value(key, keys, zone): _python_value(item, items, zone) for key, item in value.items()}
        case "FLOAT":
            return printed_float(value)
        case "BYTES":
            return bytearray(value)
        case "TIMESTAMP_LTZ":
            return value.astimezone(zone).replace(tzinfo=None)
    return value


class QueryResult(TableResult):
    """The job starts when its rows are first asked for. It is also the Execution behind its JobClient."""

    def __init__(self, session: Session, query: str) -> None:
        """An ORDER BY of the query must be its outermost clause."""
        super().__init__(["query"], client=JobClient(self))
        self._session, self._query, self._needs = session, query, session.needs
        self._settings, self._is_batch = session.settings_for_display(query), session.is_batch()
        self._planned = session.describe(query)
        self._zone = _zone_named(jobs.time_zone_of(self._settings))
        updates = self._updates()
        # PyFlink's aggregates take up to 100,000 rows at once, so a small input has only final rows.
        self._at_end = updates and session.aggregates_in_python(query) and session.is_bounded(query)
        self._is_updating = updates and not self._at_end
        if self._is_updating:
            session.notice_other_steps(query, self._planned.columns)
        else:
            session.notice_end_at_limit(query)
        self._status = JobStatus.RUNNING
        self._changes = self._read()
        self._first: list[tuple[RowKind, Sequence[Any]]] = []

    def _updates(self) -> bool:
        try:
            self._session.plan_result(self._query, self._planned.columns, at_end=False)
        except PipelineError as error:
            if error.code != "updating_input":
                raise
            return True
        return False

    def _read(self) -> Generator[tuple[RowKind, Sequence[Any]], None, None]:
        query = self._query
        if self._is_updating:
            query = f"SELECT * FROM TO_CHANGELOG(TABLE ({query}), op => DESCRIPTOR(`{_OPERATION}`))"
        try:
            for batch in jobs.batches(self._needs, query, self._settings, at_end=self._at_end):
                kinds = map(RowKind.__getitem__, batch.pop(_OPERATION)) if self._is_updating else itertools.repeat(RowKind.INSERT)
                yield from zip(kinds, zip(*batch.values(), strict=True), strict=False)
        except Exception:
            self._status = JobStatus.FAILED
            raise
        self._status = JobStatus.FINISHED

    def _remaining(self) -> Iterable[tuple[RowKind, Sequence[Any]]]:
        first, self._first = self._first, []
        return itertools.chain(first, self._changes)

    def _schema(self, class_: Any) -> Any:
        return TableSchema._of(self._planned, class_)

    def status(self) -> JobStatus:
        return self._status

    def cancel(self) -> None:
        self._changes.close()
        self._status = JobStatus.CANCELED if self._status is JobStatus.RUNNING else self._status

    def wait(self, timeout_ms: float | None = None) -> None:
        """As in Flink, a query is ready with its first row."""
        self._first = self._first or list(itertools.islice(self._changes, 1))

    def collect(self) -> CloseableIterator:
        columns = self._planned.columns.values()
        rows = (Row.of_kind(kind, *map(_python_value, row, columns, itertools.repeat(self._zone))) for kind, row in self._remaining())
        return CloseableIterator(rows, self.cancel)

    def print(self) -> None:
        columns = self._planned.columns
        fine = [name for name, type_ in columns.items() if type_.kind.startswith("TIMESTAMP") and type_.precision > 6]
        if fine and (self._first or "ORDER" in tokens.outer_words(self._query)):
            raise unsupported("printing timestamps with nanoseconds after ORDER BY or wait()", "cast them to TIMESTAMP(6) or STRING")
        shown = dict(columns) | dict.fromkeys(fine, ColumnType("STRING"))
        if fine:  # Python has only microseconds
            items = (
                f"CAST({quoting.name(name)} AS STRING) AS {quoting.name(name)}" if name in fine else quoting.name(name) for name in columns
            )
            self._query = f"SELECT {', '.join(items)} FROM ({self._query})"
        most = int(self._settings.get("table.display.max-column-width", 30))
        widths = [2, *(display.column_width(name, type_, most) for name, type_ in columns.items())]
        rows = ([str(kind), *map(display.text_of, row, shown.values(), itertools.repeat(self._zone))] for kind, row in self._remaining())
        first = int(self._is_batch)  # batch mode has no column for the operation
        display.print_table(["op", *columns][first:], (row[first:] for row in rows), widths[first:])


def data_frame(session: Session, query: str) -> Any:
    """The final rows of a query."""
    import pandas as pd
    import pyarrow as pa

    columns, settings = session.describe(query).columns, session.settings()
    batches = list(jobs.record_batches(session.needs, query, columns, settings, at_end=True))
    if not any(map(len, batches)):
        return pd.DataFrame.from_records([], columns=list(columns))
    frame = pa.Table.from_batches(batches).to_pandas()
    for name in (name for name, type_ in columns.items() if type_.kind == "TIMESTAMP_LTZ"):
        frame[name] = frame[name].dt.tz_convert(_zone_named(jobs.time_zone_of(settings)))
    return frame
