"""Copies a function object for one task.

A shallow copy is cheap, and shares large attributes such as models. But a bound method, a closure or a helper that `__init__` has stored
would still refer to the original. So the objects that lead back to the function are copied too, and all others are shared.
"""

import collections
import copy
import gc
import types
from typing import Any


def _referents(value: Any) -> list[Any]:
    if type(value) is types.FunctionType:  # without its globals
        return [*(value.__closure__ or ()), value.__defaults__, value.__kwdefaults__, vars(value)]
    return [] if issubclass(type(value), type | types.ModuleType | types.FrameType) else gc.get_referents(value)


def _leading_back(root: Any) -> dict[int, Any]:
    """Returns the objects on the reference cycles through `root`, by id."""
    referrers: dict[int, list[Any]] = collections.defaultdict(list, {id(root): []})
    pending = [root]
    while pending:
        value = pending.pop()
        for each in filter(gc.is_tracked, _referents(value)):
            if id(each) not in referrers:
                pending.append(each)
            referrers[id(each)].append(value)
    found: dict[int, Any] = {}
    pending = referrers.pop(id(root))
    while pending:
        value = pending.pop()
        found[id(value)] = value
        pending += referrers.pop(id(value), ())
    return found


def task_copy(function: Any, *, deep: bool = False) -> Any:
    """A deep copy shares nothing that deepcopy() can copy."""
    if isinstance(function, types.FunctionType) or not (cyclic := _leading_back(function)):
        return copy.deepcopy(function) if deep else copy.copy(function)
    memo = {} if deep else {id(each): each for value in cyclic.values() for each in _referents(value) if id(each) not in cyclic}
    # deepcopy() shares functions, so their copies are entered into its memo first, and are filled when the object exists.
    cells = [each for each in cyclic.values() if type(each) is types.CellType]
    closures = [each for each in cyclic.values() if type(each) is types.FunctionType]
    memo |= {id(cell): types.CellType() for cell in cells}
    for each in closures:
        own_cells = tuple(memo.get(id(cell), cell) for cell in each.__closure__ or ())
        memo[id(each)] = types.FunctionType(each.__code__, each.__globals__, each.__name__, None, own_cells)
    copied = copy.deepcopy(function, memo)
    for cell in cells:
        memo[id(cell)].cell_contents = copy.deepcopy(cell.cell_contents, memo)
    for each in closures:
        for name in "__defaults__", "__kwdefaults__", "__dict__":
            setattr(memo[id(each)], name, copy.deepcopy(getattr(each, name), memo))
    return copied
