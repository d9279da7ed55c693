"""Writes the queries of Stream.join, Stream.join_asof and Stream.lookup."""

import dataclasses
import datetime
from collections.abc import Sequence
from typing import TYPE_CHECKING

from weir._sql import quoting
from weir._sql.quoting import Duration, names
from weir._sql.script import TIME, Definition
from weir._steps.event_time import LostTime, timed
from weir.connectors import Table
from weir.errors import PipelineError
from weir.query import Query

if TYPE_CHECKING:
    from weir.stream import Stream

_NOW = "`weir$now`"
_RIGHT = "`weir$right`"


def _of(side: str, column: str) -> str:
    return f"{side}.{quoting.name(column)}"


def _equal(on: Sequence[str]) -> str:
    return " AND ".join(f"{_of('a', each)} = {_of('b', each)}" for each in on)


@dataclasses.dataclass(frozen=True)
class Join:
    """In its queries, the left input is `a` and the right input is `b`."""

    left: "Stream"
    right: "Stream"
    on: Sequence[str]
    how: str
    suffix: str

    def __post_init__(self) -> None:
        if not isinstance(self.right, Query) or not self.on or self.how not in ("inner", "left", "right", "full"):
            raise PipelineError("a join takes a stream, the columns that must be equal, and how='inner', 'left', 'right' or 'full'")
        self.left._require(self.on)
        self.right._require(self.on)

    def regular(self) -> "Stream":
        stream = self._stream(f"SELECT {self._columns()} {self._sides()}")
        return self._without_time(stream, LostTime("join()", ", or use join(within=...) or join_asof()", self._with_table))

    def interval(self, within: Duration | tuple[Duration, Duration]) -> "Stream":
        join = self._timed("join(within=...)")
        first, last = map(quoting.signed_milliseconds, within if isinstance(within, tuple) else (within, within))
        first = first if isinstance(within, tuple) else -first
        if first > last:
            raise PipelineError("the lower bound of `within` must not be greater than its upper bound")
        lower, upper = (f"{_of('a', join.left._time)} + {quoting.interval(datetime.timedelta(milliseconds=ms))}" for ms in (first, last))
        columns = join._columns(time_of={"right": "b", "full": "neither"}.get(self.how, "a"))
        stream = join._stream(f"SELECT {columns} {join._sides()} AND {_of('b', join.right._time)} BETWEEN {lower} AND {upper}")
        return self._without_time(stream, LostTime("a full join"))

    def as_of(self) -> "Stream":
        if self.how not in ("inner", "left"):
            raise PipelineError("join_asof takes how='inner' or how='left'")
        join = self._timed("join_asof()")
        versions = join.right._query
        if not join.right._is_updating():  # otherwise its own key identifies the versions
            has_key = " AND ".join(f"{quoting.name(each)} IS NOT NULL" for each in self.on)
            versions = f"SELECT * FROM WITH_PRIMARY_KEY(TABLE (SELECT * FROM ({versions}) WHERE {has_key}) PARTITION BY ({names(self.on)}))"
        return join._temporal(join.left._query, versions, _of("a", join.left._time))

    def _with_table(self) -> "Stream":
        """The same rows by a lookup join, which keeps event time. The planner rejects it unless the right input is a bounded table."""
        join = dataclasses.replace(self, left=timed(self.left, "join()"))
        return join._temporal(f"SELECT *, PROCTIME() AS {_NOW} FROM ({join.left._query})", self.right._visible(), f"a.{_NOW}")

    def _temporal(self, left: str, right: str, time: str) -> "Stream":
        sides = f"FROM ({left}) a {self.how} JOIN {_RIGHT} FOR SYSTEM_TIME AS OF {time} b ON {_equal(self.on)}"
        return self._stream(f"WITH {_RIGHT} AS ({right}) SELECT {self._columns(time_of='a')} {sides}")

    def _timed(self, user: str) -> "Join":
        left, right = timed(self.left, f"the left input of {user}"), timed(self.right, f"the right input of {user}")
        if left._time_kind != right._time_kind:
            raise PipelineError(f"the event times of both inputs of {user} must be weir.Time, or both weir.Instant; cast one of them")
        return dataclasses.replace(self, left=left, right=right)

    def _sides(self) -> str:
        return f"FROM ({self.left._query}) a {self.how} JOIN ({self.right._query}) b ON {_equal(self.on)}"

    def _columns(self, time_of: str | None = None) -> str:
        """The select list. With `time_of`, only the event time of that side remains one."""
        values = {name: _of("a", name) for name in self.left.columns}
        for name in self.on if self.how in ("right", "full") else ():
            values[name] = _of("b", name) if self.how == "right" else f"COALESCE({_of('a', name)}, {_of('b', name)})"
        for name in (name for name in self.right.columns if name not in self.on):
            renamed = name + self.suffix if name in values else name
            if renamed in values or (renamed != name and renamed in self.right.columns):
                raise PipelineError(f"the join would have two columns '{renamed}'; rename or drop one, or pass another suffix")
            values[renamed] = _of("b", name)
        for side, stream in (("a", self.left), ("b", self.right)) if time_of else ():
            time = _of(side, stream._time)
            if side != time_of:
                plain = f"CAST(CAST({time} AS {stream._time_kind}(6)) AS {stream._time_kind}(3))"
                values = {name: plain if value == time else value for name, value in values.items()}
            elif time not in values.values():
                values[TIME] = time
        return ", ".join(f"{value} AS {quoting.name(name)}" for name, value in values.items())

    def _stream(self, query: str) -> "Stream":
        return self.left._derived(query, needs=self.right._needs)

    def _without_time(self, stream: "Stream", lost: LostTime) -> "Stream":
        if not stream._time and any(side._time or side._lost_time for side in (self.left, self.right)):
            stream._lost_time = lost
        return stream


def lookup(stream: "Stream", name: str, table: Table, on: Sequence[str], how: str) -> "Stream":
    if how not in ("inner", "left") or not on or not isinstance(table, Table):
        raise PipelineError("lookup takes a name, a table, the columns that must be equal, and how='inner' or how='left'")
    table = table._with_inferred_columns(name)
    added = [each for each in table.columns if each not in on]
    stream._require_free(added)
    kept = dict.fromkeys([*stream.columns, *([stream._time] if stream._time else [])])
    listed = ", ".join([*(_of("a", each) for each in kept), *(_of("b", each) for each in added)])
    left = f"SELECT *, PROCTIME() AS {_NOW} FROM ({stream._query})"
    query = f"SELECT {listed} FROM ({left}) a {how} JOIN {quoting.name(name)} FOR SYSTEM_TIME AS OF a.{_NOW} b ON {_equal(on)}"
    return stream._derived(query, needs=(Definition(name, table._definition(name, table.columns)),))
