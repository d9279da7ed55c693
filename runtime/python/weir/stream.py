"""Streams and their steps. Each step is planned at once, so a mistake raises at its line; nothing runs before a sink or collect().

A step may have a name as its first argument. State is stored under the nearest name, so name the steps of a job that will be upgraded.
"""

import dataclasses
import inspect
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Literal

from weir import concurrency, custom_sinks, running
from weir._calling import inference
from weir._calling.lifecycle import instance_of
from weir._sql import quoting
from weir._sql.projection import Projection
from weir._sql.quoting import Duration, names
from weir._sql.script import HIDDEN, TIME, Definition, Function, Needs, code_of, merged
from weir._steps import event_time
from weir._steps.event_time import LostTime
from weir._steps.joins import Join, lookup
from weir._steps.step import Order, Step, name_and_function, state_arguments
from weir.column_types import row_of
from weir.connectors import Table
from weir.errors import PipelineError
from weir.expressions import Expression, Value, col, column, sql_of
from weir.keyed import KeyedStream
from weir.learning import Learner
from weir.models import Model
from weir.query import Query
from weir.windowed import WindowedStream
from weir.windows import CountWindow, Window


def _column_names(given: Sequence[Any], step: str) -> list[str]:
    listed = [name for each in given for name in (each if isinstance(each, list | tuple) else [each])]
    if not all(isinstance(name, str) for name in listed):
        raise PipelineError(f"{step} takes column names; compute other values first, as in with_columns(key=weir.col.id % 10)")
    return listed


class Stream(Query):
    """A stream of rows with named columns. Each step returns a new stream, and any number of steps may read the same stream."""

    _lost_time: LostTime | None = None
    _projection: Projection | None = None  # the query, if it is only that

    def select(self, *kept: str, **computed: Any) -> "Stream":
        """Keeps only the given columns. A string is a column name here, so `select(machine="host")` renames a column."""
        for name, value in computed.items():
            if isinstance(value, str) and value.lower() not in map(str.lower, self.columns):
                raise PipelineError(
                    f"there is no column '{value}' among {', '.join(self.columns)}; for a constant, write {name}=weir.lit({value!r})"
                )
        return self._selected(
            {name: column(name) for name in _column_names(kept, "select")} | {name: column(value) for name, value in computed.items()}
        )

    def with_columns(self, **computed: Any) -> "Stream":
        """Adds or replaces the given columns, and keeps all others."""
        return self.select(*self.columns, **computed)

    def drop(self, *dropped: str) -> "Stream":
        """Removes the given columns."""
        self._require(dropped)
        return self.select(*(name for name in self.columns if name not in dropped))

    def filter(self, condition: Any, *, reads: Sequence[str] | None = None, deterministic: bool = False) -> "Stream":
        """Keeps the rows for which an expression, a row function or a batch function is true."""
        if isinstance(condition, Expression):
            self._warn_of_lost_order()
            result = Stream(f"SELECT * FROM ({self._query}) WHERE {self._sql_of(condition)}", self._needs)
            return self._passes_time_to(result, lambda timed: timed.filter(condition))
        if not callable(condition):
            raise PipelineError("filter takes an expression such as weir.col.cpu > 0.9, or a function")
        if inspect.isgeneratorfunction(condition):
            raise PipelineError("a filter function must return True or False; it cannot be a generator")
        form = "predicate" if getattr(condition, "weir_form", "row") == "row" else None
        tested = self._call(Step("map", None, condition, {HIDDEN + "keep": bool}, reads, form=form, deterministic=deterministic))
        return tested._selected({name: column(name) for name in self.columns}, f" WHERE `{HIDDEN}keep`")

    def map(self, *function: Any, reads: Sequence[str] | None = None, deterministic: bool = False, **adds: Any) -> "Stream":
        """Adds the columns that a function returns; see weir.row and weir.batch. The columns may also be declared here:

            readings.map(lambda row: row.cpu * 100, percent=float)

        Otherwise they follow from the function's return annotation. Only the columns in `reads` are sent to Python. For an updating stream,
        the results are kept in state so that they can be retracted, unless the function is declared `deterministic`.
        """
        return self._call(Step("map", *name_and_function(function), adds, reads, deterministic=deterministic))

    def flat_map(self, *function: Any, reads: Sequence[str] | None = None, deterministic: bool = False, **adds: Any) -> "Stream":
        """Calls a function that produces any number of results.

        Each result that a row function yields is added to a copy of the row. A batch function returns any number of rows, which have only
        the function's own columns and no event time. An updating stream needs a row function that is `deterministic`.
        """
        name, called = name_and_function(function)
        if getattr(called, "weir_form", "row") == "row":
            return self._call(Step("flat map", name, called, adds, reads, deterministic=deterministic))
        return self._loses_time_in("flat_map() with a batch function", self._call(Step("transform", name, called, adds, reads)))

    def learn(self, name: str, learner: Learner, *, in_order: Order = False) -> "Stream":
        """Adds the predictions of a learner that all rows share, and that runs in one task; see help(weir.learning).

        With `in_order`, rows are buffered until the watermark passes and are learned in event-time order. Pass a list of columns instead
        of True to break ties between equal timestamps; the results are then the same at any parallelism.
        """
        stream, order = self._ordered(in_order)
        return stream._learn(name, learner, order)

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
        call = f"ML_PREDICT(TABLE ({self._query}), MODEL {quoting.name(model.name)}, DESCRIPTOR({listed}){more})"
        result = Stream(f"SELECT * FROM {call}", merged(self._needs, [model._definition], versions._needs if versions else ()))
        return self._passes_time_to(result, lambda timed: timed.predict(model, *features, versions=versions))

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
        queries = [stream._with_time_column() if timed else stream._visible() for stream in streams]
        listed = names([*self.columns, *([TIME] if timed else [])])
        result = Stream(
            " UNION ALL ".join(f"SELECT {listed} FROM ({each})" for each in queries), merged(*(each._needs for each in streams))
        )
        return next((each for each in streams if each._time), self)._loses_time_in("union() with a stream that has none", result)

    def join(
        self,
        other: "Stream",
        *on: str | Sequence[str],
        how: Literal["inner", "left", "right", "full", "outer"] = "inner",
        within: Duration | tuple[Duration, Duration] | None = None,
        suffix: str = "_right",
    ) -> "Stream":
        """Joins rows that are equal in the columns `on`. A column of `other` whose name is taken gets the `suffix`.

        Without `within`, both inputs stay in state, and an outer join is updating. `within="5s"` matches only rows whose event times differ
        by at most that, and frees older rows. `within=("-1s", "2min")` bounds the time of the other row minus the time of this row.
        """
        join = Join(self, other, _column_names(on, "join"), "full" if how == "outer" else how, suffix)
        return join.regular() if within is None else join.interval(within)

    def join_asof(
        self, other: "Stream", *on: str | Sequence[str], how: Literal["inner", "left"] = "left", suffix: str = "_right"
    ) -> "Stream":
        """Joins each row with the latest row of `other` that is equal in the columns `on`, and is not later in event time."""
        return Join(self, other, _column_names(on, "join_asof"), how, suffix).as_of()

    def lookup(self, name: str, table: Table, *on: str, how: Literal["inner", "left"] = "inner") -> "Stream":
        """Adds the columns of the table's current rows that are equal in the columns `on`, as SQL's lookup join does."""
        return self._passes_time_to(lookup(self, name, table, on, how), lambda timed: lookup(timed, name, table, on, how))

    def event_time(
        self, column: str, out_of_orderness: Duration = "0s", *, value: Expression | None = None, idle: Duration | None = None
    ) -> "Stream":
        """Declares the event-time column, and by how much a row may be out of order. Timestamps are truncated to milliseconds.

        This corresponds to SQL's WATERMARK clause. `out_of_orderness` is the INTERVAL that messages about late rows refer to. A partition
        that has had no row for the duration `idle` no longer holds back the watermark.

        With `value`, the column is a new one that is computed from the others:

            clicks.event_time("at", "5s", value=weir.call("TO_TIMESTAMP_LTZ", weir.col.epoch_ms, 3))
        """
        time = (col[column] if value is None else value).cast(event_time.type_in_milliseconds(self, column, value))
        arguments = f"DESCRIPTOR({quoting.name(column)}), {event_time.delay_ms(out_of_orderness)}"
        arguments += "" if idle is None else f", {quoting.milliseconds(idle)}"
        return Stream(f"SELECT * FROM WITH_WATERMARK(TABLE ({self.with_columns(**{column: time})._visible()}), {arguments})", self._needs)

    def key_by(self, *keys: str | Sequence[str]) -> KeyedStream:
        """Partitions the stream by these columns, for aggregates, windows and state per key."""
        listed = _column_names(keys, "key_by")
        self._require(listed)
        return KeyedStream(self, listed)

    def window(self, window: Window | CountWindow) -> WindowedStream:
        """Groups all rows into windows, without a key."""
        return WindowedStream(self, (), window)

    def sink(self, name: str, table: Table | custom_sinks.CustomSink) -> running.Output:
        """Writes the rows to a table, or to your own code; see help(weir.custom_sinks). Pass the result to weir.main() or weir.run()."""
        if isinstance(table, Table):
            return self._output(name, table, self._needs)
        custom, code = custom_sinks._table_of(name, table)
        return (self._changes() if self._is_updating() else self)._output(name, custom, (*self._needs, code))

    def _derived(self, query: str, name: str | None = None, needs: Needs = ()) -> "Stream":
        """The stream of a query that reads this one. `needs` has its further definitions."""
        return Stream(query, merged(self._needs, needs), name)

    def _process(self, step: Step, keys: Sequence[str], *, in_order: Order) -> "Stream":
        stream, order = self._ordered(in_order)
        partitions = f" PARTITION BY ({names(keys)})" if keys else ""
        return stream._call(dataclasses.replace(step, more=state_arguments(step.function) + step.more), partitions + order)

    def _learn(self, name: str, learner: Learner, partitions: str) -> "Stream":
        if not isinstance(learner, Learner):
            raise PipelineError("learn takes a name and a learner, as in learn('clusters', weir.KMeans(features=['a', 'b']))")
        self._require_free(learner._ADDS.split())
        return self._apply(learner._FUNCTION, name, learner._arguments(), partitions)

    def _convert(self, function: str, key: Sequence[str], op: str, op_mapping: Mapping[str, str] | None) -> "Stream":
        pairs = ", ".join(sql_of(part) for pair in (op_mapping or {}).items() for part in pair)
        arguments = f"op => DESCRIPTOR({quoting.name(op)})" + (f", op_mapping => MAP[{pairs}]" if pairs else "")
        partitions = f" PARTITION BY ({names(key)})" if key else ""
        return Stream(f"SELECT * FROM {function}(TABLE ({self._visible()}){partitions}, {arguments})", self._needs)

    def _require_free(self, added: Sequence[str]) -> None:
        for name in self.columns.keys() & added:
            raise PipelineError(f"this step adds a column '{name}', which the stream already has; rename or drop it first")

    def _require(self, columns: Sequence[str]) -> None:
        if not columns or not self.columns.keys() >= set(columns):
            self.select(*columns)  # for the planner's message

    def _ordered(self, in_order: Order) -> tuple["Stream", str]:
        """Returns the input and the ORDER BY clause of a table function."""
        if in_order is False:
            return self, ""
        timed = event_time.timed(self, "in_order")
        ties = [] if in_order is True else [in_order] if isinstance(in_order, str) else in_order
        return timed, f" ORDER BY ({names([timed._time, *ties])})"

    def _loses_time_in(self, step: str, result: "Stream") -> "Stream":
        result._lost_time = LostTime(step) if (self._time or self._lost_time) and not result._time else None
        return result

    def _passes_time_to(self, result: "Stream", repeat: Callable[["Stream"], "Stream"]) -> "Stream":
        """For a step that keeps event time. `repeat` applies it to another plan of this stream."""
        result._lost_time = self._lost_time and self._lost_time.then(repeat)
        return result

    def _selected(self, values: dict[str, Expression], where: str = "") -> "Stream":
        """Projects the stream. The event time is kept, in a hidden column if necessary."""
        if not values:
            raise PipelineError("a stream needs at least one column")
        self._warn_of_lost_order()
        listed = {name: self._sql_of(value) for name, value in values.items()}
        if self._time and quoting.name(self._time) not in listed.values():
            listed[TIME] = quoting.name(self._time)
        projection = Projection(listed, self._query)
        result = Stream(projection.query() + where, self._needs)
        if not where:
            result._projection = self._projection.then(listed) if self._projection else projection
            result._query = result._projection.query()
        return self._passes_time_to(result, lambda timed: timed._selected(values, where))

    def _apply(self, function: str, name: str | None, arguments: dict[str, Any], partitions: str) -> "Stream":
        def argument(value: Any) -> str:
            lists_columns = isinstance(value, list | tuple) and all(isinstance(each, Value) for each in value)
            return f"DESCRIPTOR({', '.join(column(each).sql for each in value)})" if lists_columns else sql_of(value)

        if not function.isidentifier():
            raise PipelineError(f"{function!r} is not a valid function name")
        listed = "".join(f", {quoting.name(key)} => {argument(value)}" for key, value in arguments.items())
        return Stream(f"SELECT * FROM {function}(TABLE ({self._query}){partitions}{listed})", self._needs, name)

    def _call(self, step: Step, partitions: str = "") -> "Stream":
        if isinstance(step.function, type) and any("__call__" in vars(base) for base in step.function.__mro__):
            step = dataclasses.replace(step, function=instance_of(step.function))
        form = step.form or getattr(step.function, "weir_form", "row")
        settings, concurrently = concurrency._of_step(step.function, step.kind, form)
        adds = inference.declared_columns(step.function, step.adds, many=step.kind == "flat map")
        reads = list(dict.fromkeys(self.columns if step.reads is None else step.reads))
        code = code_of(Function(step.function, reads, form, concurrency=settings))
        name = step.name or getattr(step.function, "__name__", type(step.function).__name__).strip("<>")
        if step.form == "predicate":
            name = "lambda"  # the signature of stored state contains this name
        if not partitions:
            self._warn_of_lost_order()
        call = (
            f"PYTHON(TABLE ({self._query}){partitions}, name => {quoting.text(name)}, code => '{code.name}', kind => '{step.kind}', "
            f"reads => DESCRIPTOR({names(reads)}), "
            f"adds => CAST(NULL AS {row_of(adds).sql}){step.more}{concurrently}{', deterministic => TRUE' if step.deterministic else ''})"
        )
        try:
            result = Stream(f"SELECT * FROM {call}", (*self._needs, code), step.name)
        except PipelineError as error:
            if error.code != "updating_input":
                raise
            otherwise = ", or pass deterministic=True" if step.kind == "flat map" else ""
            error.args = (f"{error}; call to_changelog() first to get the changes as rows{otherwise}",)
            raise
        return self._passes_time_to(result, lambda timed: timed._call(step, partitions))


class Source(Stream):
    """A stream that comes directly from a connector."""

    def __init__(self, name: str, table: Table, codes: Needs) -> None:
        self._name, self._table, self._codes = name, table, codes
        self._plain = table._definition(name, table.columns)
        super().__init__(f"SELECT {names(table.columns)} FROM {quoting.name(name)}", (*codes, Definition(name, self._plain)))

    def event_time(
        self, column: str, out_of_orderness: Duration = "0s", *, value: Expression | None = None, idle: Duration | None = None
    ) -> Stream:
        """Works like Stream.event_time. The watermark becomes part of the source's table."""
        name, in_ms = quoting.name(column), event_time.type_in_milliseconds(self, column, value)
        table = self._table.with_options({} if idle is None else {"scan.watermark.idle-timeout": f"{quoting.milliseconds(idle)} ms"})
        columns = self._table.columns | ({column: in_ms} if value is None else {})
        computed = [] if value is None else [f"{name} AS {value.cast(in_ms).sql}"]
        delay = quoting.interval(f"{event_time.delay_ms(out_of_orderness)}ms")
        timed = table._definition(self._name, columns, *computed, f"WATERMARK FOR {name} AS {name} - {delay}")
        listed = names([*self.columns, *([column] if computed else [])])
        return Stream(
            f"SELECT {listed} FROM {quoting.name(self._name)}", (*self._codes, Definition(self._name, timed, replaces=self._plain))
        )
