"""Turns the text of weir.sql() into a stream."""

import contextlib
from collections.abc import Mapping

from weir import _engine
from weir._sql import quoting, tokens
from weir._sql.ordering import sorted_query
from weir._sql.script import TIME, Definition, Needs, merged, script_of, setting
from weir._steps.event_time import LostTime
from weir.errors import PipelineError
from weir.stream import Stream

_DEFINING = ("SET", "CREATE", "ADD", "USE")


def stream_of(script: str, streams: Mapping[str, Stream], needs: Needs = ()) -> Stream:
    *before, query = tokens.statements(quoting.literally(script)) or [""]
    words = tokens.outer_words(query)
    if not words or words[0] in (*_DEFINING, "INSERT"):
        raise PipelineError("the last statement of weir.sql() must be a query; to write its result to a table, call sink()")
    views = _views({name: stream._visible() for name, stream in streams.items()})
    needs = merged(needs, *(stream._needs for stream in streams.values()), [_definition(each, views) for each in before])
    if any(tokens.outer_words(each)[0] == "USE" for each in before):
        _check_current_catalog(needs)
    stream = Stream(_with(views, query), needs)
    stream._sorted = sorted_query(views, query)
    if words[-2:-1] == ["LIMIT"] and words[-1].isdecimal():
        stream._limit = int(words[-1])
    if not stream._time and any(each._time or each._lost_time for each in streams.values()):
        stream._lost_time = LostTime("weir.sql()", "", lambda: _with_hidden_time(stream, query, streams))
    return stream


def _check_current_catalog(needs: Needs) -> None:
    """The job's other sources and its sinks are defined in the current catalog, which an external one does not allow."""
    try:
        _engine.plan(script_of(needs, "CREATE TABLE `weir$step` (n INT) WITH ('connector' = 'blackhole')"))
    except PipelineError:
        _engine.plan(script_of(needs))  # raises the errors of the user's own statements
        raise PipelineError("weir.sql() cannot USE an external catalog; name its tables as catalog.database.table") from None


def _views(queries: Mapping[str, str]) -> str:
    return ", ".join(f"{quoting.name(name)} AS ({query})" for name, query in queries.items())


def _with(views: str, query: str) -> str:
    return f"WITH {views} SELECT * FROM (\n{query}\n)" if views else f"SELECT * FROM (\n{query}\n)"


def _definition(statement: str, views: str) -> Definition:
    outer, words = list(tokens.outer_tokens(statement)), tokens.outer_words(statement)
    if not words or words[0] not in _DEFINING:
        raise PipelineError(f"only SET, CREATE, ADD JAR and USE may precede the query of weir.sql(), not: {statement:.60}")
    if words[0] == "SET" and words[2:3] == ["="] and len(words) == 4:
        return setting(outer[1][0], outer[3][0])
    if views and "VIEW" in words[:4] and "AS" in words:
        body = outer[words.index("AS")].end()
        statement = f"{statement[:body]} {_with(views, statement[body:])}"
    return Definition(statement, statement + "\n")  # it may end in a comment


def _with_hidden_time(result: Stream, query: str, streams: Mapping[str, Stream]) -> Stream | None:
    """The same query with the event time of its input as a further column, if the planner confirms that this remains an event time."""
    words = tokens.outer_words(query)
    if [token[0].upper() for token in tokens.tokens(query)].count("SELECT") != 1 or {"DISTINCT", "NATURAL"} & set(words):
        return None  # there, a further column could change the rows
    if not any(stream._time for stream in streams.values()):
        streams = {name: (stream._lost_time and stream._lost_time.replan()) or stream for name, stream in streams.items()}
    needs = merged(result._needs, *(stream._needs for stream in streams.values()))
    inputs = {name: stream._with_time_column() for name, stream in streams.items()}
    select = tokens.tokens(query)[0].end()
    for each in query, f"{query[:select]} `{TIME}`,{query[select:]}":
        with contextlib.suppress(PipelineError):
            timed = Stream(_with(_views(inputs), each), needs)
            if timed._time and list(timed.columns) == list(result.columns):
                return timed
    return None
