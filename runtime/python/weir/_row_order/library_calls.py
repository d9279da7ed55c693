"""Reports the calls that a user's code makes to pandas, polars and pyarrow. It traces them as a debugger does, and changes nothing."""

import contextlib
import contextvars
import sys
import threading
from collections.abc import Callable, Iterator
from types import FrameType
from typing import Any, NamedTuple

_LIBRARIES = ("pandas", "polars", "pyarrow")


class LibraryCall(NamedTuple):
    name: str
    arguments: list[Any]
    result: Any
    place: str  # the file and line of the caller


Listener = Callable[[LibraryCall], bool]  # returns False if it needs no further calls
_listener = contextvars.ContextVar[Listener | None]("listener", default=None)  # async calls share their thread
_thread = threading.local()


def is_library(module: object) -> bool:
    return str(module).partition(".")[0] in _LIBRARIES


def _arguments(frame: FrameType) -> list[Any]:
    found = []
    for name, value in frame.f_locals.items():
        if name not in frame.f_code.co_freevars:
            found += list(value.values() if type(value) is dict else value if type(value) is tuple else [value])  # *args and **kwargs
    return found


def _on_call(frame: FrameType, event: str, _: object) -> Any:
    listener, caller = _listener.get(), frame.f_back
    if not listener or not caller or is_library(caller.f_globals.get("__name__")) or not is_library(frame.f_globals.get("__name__")):
        return None
    if caller.f_code.co_filename.startswith("<frozen"):  # an import
        return None
    arguments, place = _arguments(frame), f"{caller.f_code.co_filename}:{caller.f_lineno}"

    def on_event(frame: FrameType, event: str, result: Any) -> Any:
        if event == "return":
            with contextlib.suppress(Exception):  # it would be raised in the user's code
                if not listener(LibraryCall(frame.f_code.co_qualname, arguments, result, place)):
                    _listener.set(None)
            arguments.clear()

    frame.f_trace_lines = False
    return on_event


def can_report() -> bool:
    """False while a debugger or a coverage tool traces the thread."""
    return sys.gettrace() in (None, _on_call)


@contextlib.contextmanager
def reported_to(listener: Listener) -> Iterator[None]:
    """Requires can_report()."""
    token = _listener.set(listener)
    _thread.listeners = getattr(_thread, "listeners", 0) + 1
    sys.settrace(_on_call)
    try:
        yield
    finally:
        _thread.listeners -= 1
        if not _thread.listeners and sys.gettrace() is _on_call:
            sys.settrace(None)
        _listener.reset(token)
