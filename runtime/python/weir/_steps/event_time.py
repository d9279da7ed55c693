"""Declares the event time of a stream, and explains or repairs its loss."""

import contextlib
from collections.abc import Callable
from typing import TYPE_CHECKING, NamedTuple

from weir._sql import quoting
from weir.column_types import ColumnType
from weir.errors import PipelineError
from weir.expressions import Expression

if TYPE_CHECKING:
    from weir.stream import Stream


class LostTime(NamedTuple):
    """The step that dropped a stream's event time.

    Some steps have another plan that keeps it. That plan is used only when a later step needs event time, since its state differs.
    """

    step: str
    advice: str = ""
    replan: Callable[[], "Stream | None"] = lambda: None

    def then(self, step: Callable[["Stream"], "Stream"]) -> "LostTime":
        return self._replace(replan=lambda: (timed := self.replan()) and step(timed))


def timed(stream: "Stream", user: str, otherwise: str = "") -> "Stream":
    """Returns the stream with its event time, which `user` needs."""
    if stream._time:
        return stream
    lost = stream._lost_time
    if lost is None:
        raise PipelineError(f"{user} needs event time; call event_time() first{otherwise}")
    with contextlib.suppress(PipelineError):
        if (replanned := lost.replan()) and replanned._time:
            return replanned
    remedy = "to_changelog() and event_time()" if stream._is_updating() else "event_time()"
    raise PipelineError(f"{user} needs event time, which {lost.step} does not keep; call {remedy} after that step{lost.advice}")


def type_in_milliseconds(stream: "Stream", column: str, value: Expression | None) -> ColumnType:
    """Checks the arguments of event_time(), and returns the type of its column."""
    if value is not None and column in stream.columns:
        raise PipelineError(f"the stream already has a column '{column}'; choose another name for the computed event time")
    type_ = (stream.select(column) if value is None else stream.select(**{column: value})).columns[column]
    if not type_.kind.startswith("TIMESTAMP"):
        raise PipelineError(f"event time must be weir.Time, weir.Instant or datetime, but '{column}' is {type_}; compute it with value=...")
    return ColumnType(f"{type_.kind}(3)", 3)


def delay_ms(out_of_orderness: quoting.Duration) -> int:
    return quoting.milliseconds(out_of_orderness) + 1  # rows of equal times are not late
