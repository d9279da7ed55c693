"""Carries the configuration of `logging` from the program to the processes that run its functions."""

import contextlib
import logging
import pickle
import sys
from collections.abc import Callable
from typing import Any, NamedTuple


class HandlerSetup(NamedTuple):
    level: int
    make: bytes  # a pickled function that returns the handler
    formatter: bytes
    filters: bytes


class LoggerSetup(NamedTuple):
    name: str
    level: int
    propagate: bool
    disabled: bool
    filters: bytes
    handlers: list[HandlerSetup]


def _pickled(value: Any) -> bytes:
    """Returns the pickled value, or empty bytes if it cannot be pickled."""
    import cloudpickle

    try:
        return bytes(cloudpickle.dumps(value))
    except Exception:
        return b""


def _unpickled(pickled: bytes, fallback: Any) -> Any:
    """A node may lack the package of a formatter, which must not fail the job."""
    try:
        return pickle.loads(pickled)
    except Exception:
        return fallback


def _copy_of_handler(class_: type[logging.Handler], attributes: dict[str, Any]) -> logging.Handler:
    handler = object.__new__(class_)
    logging.Handler.__init__(handler)
    vars(handler).update(attributes)
    return handler


def _appending_to(path: str, encoding: str | None) -> logging.Handler:
    """Only the program truncates or rotates the file."""
    from logging.handlers import WatchedFileHandler

    return WatchedFileHandler(path, encoding=encoding)


def _maker_of(handler: logging.Handler) -> Callable[[], logging.Handler]:
    if isinstance(handler, logging.FileHandler):
        path, encoding = handler.baseFilename, handler.encoding
        return lambda: _appending_to(path, encoding)
    if isinstance(handler, logging.StreamHandler):
        name = "stdout" if handler.stream in (sys.stdout, sys.__stdout__) and handler.stream is not sys.stderr else "stderr"
        return lambda: logging.StreamHandler(getattr(sys, name))
    class_ = type(handler)
    attributes = {name: value for name, value in vars(handler).items() if name not in ("lock", "formatter", "filters")}
    return lambda: _copy_of_handler(class_, attributes)


def describe() -> list[LoggerSetup]:
    """The loggers of this process that differ from the default."""
    setups = []
    for logger in [logging.root, *logging.root.manager.loggerDict.values()]:
        if not isinstance(logger, logging.Logger):
            continue
        handlers = [
            HandlerSetup(each.level, _pickled(_maker_of(each)), _pickled(each.formatter), _pickled(each.filters))
            for each in logger.handlers
            if not isinstance(each, logging.NullHandler)
        ]
        if handlers or logger.level or logger.filters or logger.disabled:
            setups.append(LoggerSetup(logger.name, logger.level, logger.propagate, logger.disabled, _pickled(logger.filters), handlers))
    return setups


class _Deferred(logging.Handler):
    """Creates the real handler for the first record. Falls back to stderr if it cannot be created in this process."""

    def __init__(self, setup: HandlerSetup) -> None:
        super().__init__(setup.level)
        self._setup = setup
        self._handler: logging.Handler | None = None

    def emit(self, record: logging.LogRecord) -> None:
        if self._handler is None:
            self._handler = logging.StreamHandler()
            with contextlib.suppress(Exception):
                self._handler = pickle.loads(self._setup.make)()
            self._handler.formatter = _unpickled(self._setup.formatter, None)
            self._handler.filters = _unpickled(self._setup.filters, [])
        self._handler.handle(record)


def configure(setups: list[LoggerSetup]) -> None:
    """Applies the setups. A logger keeps the handlers that an imported module has already given it."""
    for setup in setups:
        logger = logging.getLogger(setup.name)
        logger.setLevel(setup.level)
        logger.propagate, logger.disabled = setup.propagate, setup.disabled
        logger.filters = logger.filters or _unpickled(setup.filters, [])
        if all(isinstance(each, logging.NullHandler) for each in logger.handlers):
            logger.handlers += map(_Deferred, setup.handlers)
