"""The only place where users' names and strings are quoted for SQL."""

import datetime
import re
from collections.abc import Iterable

from weir.errors import PipelineError

Duration = str | datetime.timedelta
_UNITS_MS = {"ms": 1, "s": 1000, "min": 60_000, "m": 60_000, "h": 3_600_000, "d": 86_400_000}


def literally(sql: str) -> str:
    """Escapes ${NAME}, so that it is not substituted as an option."""
    return re.sub(r"\$\{[A-Za-z_][A-Za-z0-9_-]*\}", r"$\g<0>", sql)


def name(word: str) -> str:
    return "`" + literally(word).replace("`", "``") + "`"


def names(words: Iterable[str]) -> str:
    return ", ".join(map(name, words))


def text(value: str) -> str:
    return "'" + literally(value).replace("'", "''") + "'"


def milliseconds(duration: Duration) -> int:
    if isinstance(duration, datetime.timedelta):
        return duration // datetime.timedelta(milliseconds=1)
    found = re.fullmatch(r"(\d+(?:\.\d+)?) ?(ms|s|min|m|h|d)", duration) if isinstance(duration, str) else None
    if not found:
        raise PipelineError(f"a duration must be a timedelta or a string such as '500ms', '5s', '10min', '2h' or '1d', not {duration!r}")
    return round(float(found[1]) * _UNITS_MS[found[2]])


def signed_milliseconds(duration: Duration) -> int:
    return -milliseconds(duration[1:]) if isinstance(duration, str) and duration.startswith("-") else milliseconds(duration)


def interval(duration: Duration) -> str:
    ms = milliseconds(duration)
    days, rest = divmod(abs(ms), 86_400_000)
    clock = f"{rest // 3_600_000:02}:{rest // 60_000 % 60:02}:{rest // 1000 % 60:02}.{rest % 1000:03}"
    return f"INTERVAL '{'-' if ms < 0 else ''}{days} {clock}' DAY(6) TO SECOND(3)"
