"""Streams and their steps. Each step is planned at once, so a mistake raises at its line; nothing runs before a sink or collect().

A step may have a name as its first argument. State is stored under the nearest name, so name the steps of a job that will be upgraded.
"""

import dataclasses
import inspect
import warnings
from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING, Any, Literal

from weir import _engine, _quoting, _results, concurrency, custom_sinks, custom_sources, running
from weir._script import Definition, Function, Needs, code_of, merged, script_of
from weir.column_types import Columns, ColumnType, columns_of, row_of
from weir.connectors import Table
from weir.errors import PipelineError
from weir.expressions import Expression, Value, column, sql_of
from weir.learning import Learner
from weir.models import Model
from weir.windows import Window

if TYPE_CHECKING:
    from weir.keyed import KeyedStream, WindowedStream

_HIDDEN = "weir$"  # the prefix of hidden columns
TIME = _HIDDEN + "time"
_SORTED_TOP_N = Definition("weir$sort", "SET 'weir.sort-top-n' = 'true'")
Order = bool | Sequence[str]  # whether rows are sorted by event time, or the columns that break ties


def names(columns: Sequence[str] | Columns) -> str:
    return ", ".join(map(_quoting.name, columns))


def name_and_function(given: tuple[Any, ...]) -> tuple[str | None, Any]:
    if len(given) not in (1, 2) or isinstance(given[-1], str) or (len(given) == 2 and not isinstance(given[0], str)):
        raise PipelineError("this step takes a function, or a name and a function")
    return (given[0] if len(given) == 2 else None), given[-1]


@dataclasses.dataclass(frozen=True)
class Step:
    """A call of a function of the user's."""

    kind: str
    name: str | None
    function: Any
    adds: dict[str, Any]
    reads: Sequence[str] | None
    more: str = ""  # further arguments of PYTHON
    form: str | None = None  # overrides the form that the function declares


class Stream:
    """A stream of rows with named columns. Each step returns a new stream, and any number of steps may read the same stream."""

    def __init__(self, query: str, needs: Needs, name: str | None = None) -> None:
        if name is not None:
            needs = merged(needs, [Definition(name, f"CREATE VIEW {_quoting.name(name)} AS {query}")])
            query = f"SELECT * FROM {_quoting.name(name)}"
        planned = _engine.plan(script_of(needs, f"CREATE VIEW `weir$step` AS {query}", "DESCRIBE `weir$step`"))
        self._query, self._needs, self._time = query, needs, planned.time
        self._sorted: str | None = None  # the same query with ORDER BY as its outermost clause
        self.columns = {name: type_ for name, type_ in planned.columns.items() if not name.startswith(_HIDDEN)}
        """The column types, by name."""

    def __repr__(self) -> str:
        return f"Stream({', '.join(f'{name}: {type_}' for name, type_ in self.columns.items())})"

    def select(self, *kept: str, **computed: Any) -> "Stream":
        """Keeps only the given columns. A string is a column name here, so `select(machine="host")` renames a column."""
        return self._selected({name: column(name) for name in kept} | {name: column(value) for name, value in computed.items()})

    def with_columns(self, **computed: Any) -> "Stream":
        """Adds or replaces the given columns, and keeps all others."""
        return self.select(*self.columns, **computed)

    def drop(self, *dropped: str) -> "Stream":
        """Removes the given columns."""
        self._require(dropped)
        return self.select(*(name for name in self.columns if name not in dropped))

    def filter(self, condition: Any, *, reads: Sequence[str] | None = None) -> "Stream":
        """Keeps the rows for which an expression, a row function or a batch function is true."""
        if isinstance(condition, Expression):
            self._warn_of_lost_order()
            return Stream(f"SELECT * FROM ({self._query}) WHERE {condition.sql}", self._needs)
        if not callable(condition):
            raise PipelineError("filter takes an expression such as weir.col.cpu > 0.9, or a function")
        if inspect.isgeneratorfunction(condition):
            raise PipelineError("a filter function must return True or False; it cannot be a generator")
        form = "predicate" if getattr(condition, "weir_form", "row") == "row" else None
        tested = self._call(Step("map", None, condition, {_HIDDEN + "keep": bool}, reads, form=form))
        return tested._selected({name: column(name) for name in self.columns}, f" WHERE `{_HIDDEN}keep`")

    def map(self, *function: Any, reads: Sequence[str] | None = None, deterministic: bool = False, **adds: Any) -> "Stream":
        """Adds the columns that a function returns; see weir.row and weir.batch. The columns may also be declared here:

            readings.map(lambda row: row.cpu * 100, percent=float)

        Only the columns in `reads` are sent to Python. A function that is `deterministic` also accepts an updating stream.
        """
        return self._call(Step("map", *name_and_function(function), adds, reads, ", deterministic => TRUE" if deterministic else ""))

    def flat_map(self, *function: Any, reads: Sequence[str] | None = None, **adds: Any) -> "Stream":
        """Calls a function that produces any number of results.

        Each result that a row function yields is added to a copy of the row. A batch function returns any number of rows, which have only
        the function's own columns and no event time.
        """
        name, called = name_and_function(function)
        return self._call(Step("flat map" if getattr(called, "weir_form", "row") == "row" else "transform", name, called, adds, reads))

    def learn(self, name: str, learner: Learner, *, in_order: Order = False) -> "Stream":
        """Adds the predictions of a learner that all rows share, and that runs in one task; see help(weir.learning).

        With `in_order`, rows are buffered until the watermark passes and are learned in event-time order. Pass a list of columns instead
        of True to break ties between equal timestamps; the results are then the same at any parallelism.
        """
        return self._learn(name, learner, self._order(in_order))

    def predict(self, model: Model, *features: Value | Sequence[Value], versions: "Stream | None" = None) -> "Stream":
        """Adds the outputs of a model; see help(weir.models). Without `features` it reads the columns that its `inputs` name.

        The rows of `versions` bring new versions. They have any of the columns version, path, model (bytes) and action, which is "serve",
        "shadow", "discard" or "rollback".
        """
        if not features and not model._inputs:
            raise PipelineError("predict takes a model and the columns that it reads, as in predict(model, 'amount', 'distance')")
        self._require_free(model._adds)
        self._warn_of_lost_order()
        flat = [one for each in features for one in ([each] if isinstance(each, Value) else each)]
        listed = ", ".join(column(each).sql for each in flat or model._inputs)
        more = f", VERSIONS => TABLE ({versions._visible()})" if versions else ""
        call = f"ML_PREDICT(TABLE ({self._query}), MODEL {_quoting.name(model.name)}, DESCRIPTOR({listed}){more})"
        return Stream(f"SELECT * FROM {call}", merged(self._needs, [model._definition], versions._needs if versions else ()))

    def apply(self, function: str, name: str | None = None, /, **arguments: Any) -> "Stream":
        """Calls any SQL table function. An argument that is a list of names or expressions is passed as a DESCRIPTOR of columns."""
        return self._apply(function, name, arguments, "")

    def to_changelog(self, *key: str, op: str = "op", op_mapping: Mapping[str, str] | None = None) -> "Stream":
        """Turns the changes of an updating stream into append-only rows, as SQL's TO_CHANGELOG does.

        The new column `op` is INSERT, UPDATE_BEFORE, UPDATE_AFTER or DELETE. `op_mapping` maps these to other codes, and drops the changes
        that it omits. `key` identifies a row, if the stream has no key of its own.
        """
        return self._convert("TO_CHANGELOG", key, op, op_mapping)

    def from_changelog(self, *key: str, op: str = "op", op_mapping: Mapping[str, str] | None = None) -> "Stream":
        """Reads append-only rows as changes, as SQL's FROM_CHANGELOG does. It is the inverse of to_changelog().

        `op_mapping` maps the codes in the column `op` to operations. If it has no UPDATE_BEFORE, the rows are upserts by `key`.
        """
        return self._convert("FROM_CHANGELOG", key, op, op_mapping)

    def union(self, *others: "Stream") -> "Stream":
        """Combines the rows of streams that have the same columns."""
        streams = (self, *others)
        if any(stream.columns.keys() != self.columns.keys() for stream in others):
            raise PipelineError(f"the streams of a union must all have the columns {', '.join(self.columns)}")
        timed = all(stream._time for stream in streams)
        times = [f", {_quoting.name(stream._time)} AS `{TIME}`" if timed else "" for stream in streams]
        queries = [f"SELECT {names(self.columns)}{time} FROM ({stream._query})" for stream, time in zip(streams, times, strict=True)]
        return Stream(" UNION ALL ".join(queries), merged(*(stream._needs for stream in streams)))

    def join(self, other: "Stream", *on: str, how: Literal["inner", "left"] = "inner") -> "Stream":
        """Joins rows that are equal in the columns `on`. Both inputs are kept in state. For time-based joins, use weir.sql()."""
        if how not in ("inner", "left") or not on:
            raise PipelineError("join takes the columns that must be equal, and how='inner' or how='left'")
        added = [name for name in other.columns if name not in on]
        for name in self.columns.keys() & added:
            raise PipelineError(f"both sides of the join have a column '{name}'; rename or drop one")
        listed = [f"a.{_quoting.name(name)}" for name in self.columns] + [f"b.{_quoting.name(name)}" for name in added]
        equal = " AND ".join(f"a.{name} = b.{name}" for name in map(_quoting.name, on))
        query = f"SELECT {', '.join(listed)} FROM ({self._query}) a {how} JOIN ({other._query}) b ON {equal}"
        return Stream(query, merged(self._needs, other._needs))

    def lookup(self, name: str, table: Table, *on: str, how: Literal["inner", "left"] = "inner") -> "Stream":
        """Adds the columns of the table's current rows that are equal in the columns `on`, as SQL's lookup join does."""
        if how not in ("inner", "left") or not on:
            raise PipelineError("lookup takes a name, a table, the columns that must be equal, and how='inner' or how='left'")
        added = [each for each in table.columns if each not in on]
        self._require_free(added)
        kept = dict.fromkeys([*self.columns, *([self._time] if self._time else [])])
        listed = [f"a.{_quoting.name(each)}" for each in kept] + [f"b.{_quoting.name(each)}" for each in added]
        equal = " AND ".join(f"a.{each} = b.{each}" for each in map(_quoting.name, on))
        timed = f"SELECT *, PROCTIME() AS `weir$now` FROM ({self._query})"
        query = f"SELECT {', '.join(listed)} FROM ({timed}) a {how} JOIN {_quoting.name(name)} FOR SYSTEM_TIME AS OF a.`weir$now` b"
        return Stream(f"{query} ON {equal}", merged(self._needs, [Definition(name, table._definition(name, table.columns))]))

    def key_by(self, *keys: str) -> "KeyedStream":
        """Partitions the stream by these columns, for aggregates, windows and state per key."""
        from weir.keyed import KeyedStream

        self._require(keys)
        return KeyedStream(self, keys)

    def window(self, window: Window) -> "WindowedStream":
        """Groups all rows into event-time windows, without a key."""
        from weir.keyed import WindowedStream

        return WindowedStream(self, (), window)

    def sink(self, name: str, table: Table | custom_sinks.CustomSink) -> running.Output:
        """Writes the rows to a table, or to your own code; see help(weir.custom_sinks). Pass the result to weir.main() or weir.run()."""
        if isinstance(table, Table):
            return self._output(name, table, self._needs)
        custom, code = custom_sinks._table_of(name, table)
        return self._output(name, custom, (*self._needs, code))

    def to_arrow(self, **options: Any) -> Any:
        """Runs the job to its end and returns a pyarrow.Table with the final rows. See weir.run() for options."""
        import pyarrow

        from weir import _arrow

        schema = pyarrow.schema({name: _arrow.arrow_type(each) for name, each in self.columns.items()})
        return pyarrow.Table.from_batches(list(self._results(options, at_end=True)), schema)

    def collect(self, **options: Any) -> list[dict[str, Any]]:
        """Works like to_arrow(), but returns a list of dicts."""
        return list(self.to_arrow(**options).to_pylist(maps_as_pydicts="strict"))

    def to_pandas(self, **options: Any) -> Any:
        """Works like to_arrow(), but returns a pandas data frame.

        An integer column that contains NULL becomes floats, or objects if floats cannot represent its values exactly.
        """
        from weir import _arrow

        return _arrow.to_pandas(self.to_arrow(**options))

    def to_polars(self, **options: Any) -> Any:
        """Works like to_arrow(), but returns a polars data frame."""
        import polars

        return polars.from_arrow(self.to_arrow(**options))

    def batches(self, **options: Any) -> Iterator[Any]:
        """Yields a pyarrow.RecordBatch whenever the job has results, so the input may be unbounded. The stream must be append-only.

        The job waits for the loop, and stops when the loop exits. With `state_dir`, every batch is delivered at least once: it counts as
        processed when the loop asks for the next one, and a resumed job repeats what was not processed at its last checkpoint.
        """
        return self._results(options)

    def rows(self, **options: Any) -> Iterator[dict[str, Any]]:
        """Works like batches(), but yields each row as a dict."""
        return self._results(options, as_rows=True)

    def __arrow_c_stream__(self, requested_schema: object = None) -> Any:
        return self.to_arrow().__arrow_c_stream__(requested_schema)

    def explain(self) -> str:
        """Returns the execution plan, with the state that each step keeps."""
        return _engine.plan(script_of(self._needs, f"EXPLAIN {self._visible()}")).printed

    def _results(self, options: dict[str, Any], *, at_end: bool = False, as_rows: bool = False) -> Iterator[Any]:
        results = _results.Results(at_end=at_end)
        code = code_of(results)
        table = Table({"connector": "python", "code": code.name} | ({"changes": "final"} if at_end else {}))
        needs = (*self._needs, code, _SORTED_TOP_N) if self._sorted else (*self._needs, code)
        output = self._output("weir$result", table, custom_sources._assume_bounded(needs) if at_end else needs)
        return results.of(lambda: running._embedded([output], {"quiet": True, **options, "max_failures": 1}), as_rows=as_rows)

    def _output(self, name: str, table: Table, needs: Needs) -> running.Output:
        columns = table.columns or self.columns
        unsorted = f"SELECT {names(columns)} FROM ({self._visible()})"
        if self._sorted is None:
            return running.Output(name, table, columns, unsorted, needs)
        try:
            query = self._sorted if list(columns) == list(self.columns) else f"({names(self.columns)}) {self._sorted}"
            if columns.keys() != self.columns.keys():
                raise PipelineError(f"the sink '{name}' has different columns from the query")
            return running.Output(name, table, columns, query, needs, unsorted)
        except PipelineError as error:
            output = running.Output(name, table, columns, unsorted, needs)
            warnings.warn(f"ORDER BY does not sort these results: {error}", stacklevel=3)
            return output

    def _warn_of_lost_order(self) -> None:
        if self._sorted:
            warnings.warn("the order of ORDER BY is lost in this step; to get sorted results, make weir.sql() the last step", stacklevel=3)

    def _learn(self, name: str, learner: Learner, partitions: str) -> "Stream":
        if not isinstance(learner, Learner):
            raise PipelineError("learn takes a name and a learner, as in learn('clusters', weir.KMeans(features=['a', 'b']))")
        self._require_free(learner._ADDS.split())
        return self._apply(learner._FUNCTION, name, learner._arguments(), partitions)

    def _convert(self, function: str, key: Sequence[str], op: str, op_mapping: Mapping[str, str] | None) -> "Stream":
        pairs = ", ".join(sql_of(part) for pair in (op_mapping or {}).items() for part in pair)
        arguments = f"op => DESCRIPTOR({_quoting.name(op)})" + (f", op_mapping => MAP[{pairs}]" if pairs else "")
        partitions = f" PARTITION BY ({names(key)})" if key else ""
        return Stream(f"SELECT * FROM {function}(TABLE ({self._visible()}){partitions}, {arguments})", self._needs)

    def _require_free(self, added: Sequence[str]) -> None:
        for name in self.columns.keys() & added:
            raise PipelineError(f"this step adds a column '{name}', which the stream already has; rename or drop it first")

    def _require(self, columns: Sequence[str]) -> None:
        if not columns or not self.columns.keys() >= set(columns):
            self.select(*columns)  # for the planner's message

    def _order(self, in_order: Order) -> str:
        if in_order is False:
            return ""
        if not self._time:
            raise PipelineError("in_order needs event time; call event_time() on the source")
        ties = [] if in_order is True else [in_order] if isinstance(in_order, str) else in_order
        return f" ORDER BY ({names([self._time, *ties])})"

    def _visible(self) -> str:
        return f"SELECT {names(self.columns)} FROM ({self._query})"

    def _selected(self, values: dict[str, Expression], where: str = "") -> "Stream":
        """Projects the stream. The event time is kept, in a hidden column if necessary."""
        if not values:
            raise PipelineError("a stream needs at least one column")
        self._warn_of_lost_order()
        if self._time and all(value.sql != _quoting.name(self._time) for value in values.values()):
            values = values | {TIME: column(self._time)}
        listed = ", ".join(f"{value.sql} AS {_quoting.name(name)}" for name, value in values.items())
        return Stream(f"SELECT {listed} FROM ({self._query}){where}", self._needs)

    def _apply(self, function: str, name: str | None, arguments: dict[str, Any], partitions: str) -> "Stream":
        def argument(value: Any) -> str:
            lists_columns = isinstance(value, list | tuple) and all(isinstance(each, Value) for each in value)
            return f"DESCRIPTOR({', '.join(column(each).sql for each in value)})" if lists_columns else sql_of(value)

        if not function.isidentifier():
            raise PipelineError(f"{function!r} is not a valid function name")
        listed = "".join(f", {_quoting.name(key)} => {argument(value)}" for key, value in arguments.items())
        return Stream(f"SELECT * FROM {function}(TABLE ({self._query}){partitions}{listed})", self._needs, name)

    def _call(self, step: Step, partitions: str = "") -> "Stream":
        form = step.form or getattr(step.function, "weir_form", "row")
        settings, concurrently = concurrency._of_step(step.function, step.kind, form)
        adds = columns_of(step.adds or getattr(step.function, "weir_adds", {}))
        if not adds:
            raise PipelineError("declare the columns that the function returns, as in @weir.row(risk=float) or map(function, risk=float)")
        reads = list(dict.fromkeys(self.columns if step.reads is None else step.reads))
        code = code_of(Function(step.function, reads, form, concurrency=settings))
        name = step.name or getattr(step.function, "__name__", type(step.function).__name__).strip("<>")
        if step.form == "predicate":
            name = "lambda"  # the signature of stored state contains this name
        if not partitions:
            self._warn_of_lost_order()
        call = (
            f"PYTHON(TABLE ({self._query}){partitions}, name => {_quoting.text(name)}, code => '{code.name}', kind => '{step.kind}', "
            f"reads => DESCRIPTOR({names(reads)}), "
            f"adds => CAST(NULL AS {row_of(adds).sql}){step.more}{concurrently})"
        )
        return Stream(f"SELECT * FROM {call}", (*self._needs, code), step.name)


class Source(Stream):
    """A stream that comes directly from a connector."""

    def __init__(self, name: str, table: Table, codes: Needs) -> None:
        self._name, self._table, self._codes = name, table, codes
        self._plain = table._definition(name, table.columns)
        super().__init__(f"SELECT {names(table.columns)} FROM {_quoting.name(name)}", (*codes, Definition(name, self._plain)))

    def event_time(self, column: str, out_of_orderness: _quoting.Duration = "0s", *, value: Expression | None = None) -> Stream:
        """Declares the event-time column, and by how much a row may be out of order. Timestamps are truncated to milliseconds.

        This corresponds to SQL's WATERMARK clause. `out_of_orderness` is the INTERVAL that messages about late rows refer to.

        With `value`, the column is a new one that is computed from the others:

            clicks.event_time("at", "5s", value=weir.call("TO_TIMESTAMP_LTZ", weir.col.epoch_ms, 3))
        """
        if value is not None and column in self.columns:
            raise PipelineError(f"the source already has a column '{column}'; choose another name for the computed event time")
        type_ = (self.select(column) if value is None else self.select(**{column: value})).columns[column]
        if not type_.kind.startswith("TIMESTAMP"):
            raise PipelineError(
                f"event time must be weir.Time, weir.Instant or datetime, but '{column}' is {type_}; compute it with value=..."
            )
        name, in_ms = _quoting.name(column), ColumnType(f"{type_.kind}(3)", 3)
        columns = self._table.columns | ({column: in_ms} if value is None else {})
        computed = [] if value is None else [f"{name} AS {value.cast(in_ms).sql}"]
        delay = _quoting.interval(f"{_quoting.milliseconds(out_of_orderness) + 1}ms")  # rows of equal times are not late
        timed = self._table._definition(self._name, columns, *computed, f"WATERMARK FOR {name} AS {name} - {delay}")
        listed = names([*self.columns, *([column] if computed else [])])
        return Stream(
            f"SELECT {listed} FROM {_quoting.name(self._name)}", (*self._codes, Definition(self._name, timed, replaces=self._plain))
        )
