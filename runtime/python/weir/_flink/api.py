"""Refuses the parts of PyFlink's API that Weir lacks, and reports those that it ignores."""

import opcode
import sys
import types
from collections.abc import Mapping
from typing import Any, ClassVar, Self

from weir.errors import PipelineError

DEFAULT_ALTERNATIVE = "write this step in SQL, or with Weir's Python API"
refused: list[str] = []  # a program may catch a refusal and go on, so these are reported again when it ends
_noticed: set[str] = set()


class Unsupported(PipelineError):
    """The program uses a part of PyFlink that Weir does not have."""


class UnsupportedAttribute(Unsupported, AttributeError):
    """Lets hasattr() work."""


def unsupported(what: str, alternative: str = DEFAULT_ALTERNATIVE) -> Unsupported:
    """Returns the exception to raise."""
    refused.append(f"Weir does not support {what}; {alternative}")
    return Unsupported(refused[-1])


def notice(text: str) -> None:
    if text not in _noticed:
        _noticed.add(text)
        print(f"weir: notice: {text}", file=sys.stderr, flush=True)


def ignored(what: str) -> None:
    notice(f"{what} only tunes Flink, and is ignored")


def _missing(owner: Any, name: str) -> Exception:
    """Called by __getattr__."""
    if name.startswith("_") and not name.startswith("_j_"):
        return AttributeError(f"{owner.__name__} has no attribute {name!r}")
    advice = f"it runs no JVM, so {DEFAULT_ALTERNATIVE}" if name.startswith("_") else owner._alternatives.get(name, DEFAULT_ALTERNATIVE)
    message = f"Weir does not support {owner.__name__}.{name}; {advice}"
    user = sys._getframe(2)
    is_access = opcode.opname[user.f_code.co_code[user.f_lasti]] in ("LOAD_ATTR", "LOAD_METHOD")  # and not hasattr() or getattr()
    if is_access and not user.f_globals.get("__name__", "").startswith("weir."):
        refused.append(message)
    return UnsupportedAttribute(message)


class _ApiClass(type):
    def __getattr__(cls, name: str) -> Any:
        raise _missing(cls, name)


class Api(metaclass=_ApiClass):
    """The base of a class of PyFlink. It refuses the attributes that a subclass lacks by their names."""

    _alternatives: ClassVar[Mapping[str, str]] = {}  # the advice for each missing method
    _tuning: ClassVar[tuple[str, ...]] = ()  # methods that have no effect on results; they print a notice and return their object

    def __getattr__(self, name: str) -> Any:
        if name not in self._tuning:
            raise _missing(type(self), name)

        def ignore(*_: Any, **__: Any) -> "Api":
            ignored(f"{type(self).__name__}.{name}()")
            return self

        return ignore


class OwnBuilder(Api):
    """A class that is also its builder. A program may use a builder again, which must not change what it has built."""

    def build(self) -> Self:
        built = type(self).__new__(type(self))
        vars(built).update({name: value.copy() if isinstance(value, list | dict) else value for name, value in vars(self).items()})
        return built


class _StandIn(type):
    """A name that can be imported, annotated with and inherited from. Any other use is refused."""

    _refusal: tuple[str, str]

    def __getattr__(cls, name: str) -> Any:
        if name.startswith("_"):
            raise AttributeError(name)
        raise unsupported(f"{cls._refusal[0]}.{name}", cls._refusal[1])

    def __getitem__(cls, parameters: object) -> type:
        return cls

    def __call__(cls, *arguments: Any, **named: Any) -> Any:
        raise unsupported(*cls._refusal)


def stand_in(path: str, alternative: str) -> type:
    return _StandIn(path.rpartition(".")[2], (), {"_refusal": (path, alternative)})


def exports(*objects: Any, **named: Any) -> dict[str, object]:
    """The names of a module of PyFlink. A module among `objects` stands for its __all__."""
    found: dict[str, object] = {}
    for each in objects:
        found |= {name: getattr(each, name) for name in each.__all__} if isinstance(each, types.ModuleType) else {each.__name__: each}
    return found | named
