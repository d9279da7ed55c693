"""The arguments of a step that calls a user's function."""

import dataclasses
from collections.abc import Sequence
from typing import Any

from weir._state_encoding.originals import ORIGINALS
from weir.column_types import row_of, type_of
from weir.errors import PipelineError
from weir.state import Value, declared_in

Order = bool | Sequence[str]  # whether rows are sorted by event time, or the columns that break ties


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
    deterministic: bool = False


def state_arguments(function: Any) -> str:
    for name, value in getattr(function, "__dict__", {}).items():
        if isinstance(value, Value):
            raise PipelineError(f"declare the state '{name}' in the body of the class, not in __init__()")
    declared = declared_in(function)
    if not declared:
        return ""
    types = {attribute: value.type for attribute, value in declared.items()} | {ORIGINALS: type_of(bytes)}
    ttls = [value._ttl_ms for value in declared.values()]
    ttls.append(max(ttls) if all(ttls) else 0)  # of the originals
    return f", state => CAST(NULL AS {row_of(types).sql})" + (f", ttl_ms => ARRAY{ttls}" if any(ttls) else "")
