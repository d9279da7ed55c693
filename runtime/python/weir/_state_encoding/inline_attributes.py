"""Pickles objects without slowing them down, on CPython 3.11 and 3.12.

These versions keep an object's attributes inline until something reads its `__dict__`, as pickle does. The object then has a key-sharing
dict, for which the interpreter has no specialized attribute access. A model of many small objects, such as a tree, would be much slower
from its first checkpoint on. This module reads inline attributes by name instead, and produces an ordinary pickle.
"""

import contextlib
import copyreg
import gc
import io
import pickle
import sys
from typing import Any

_SAMPLES = 16  # the objects of a class that must have the same attributes, in the same order
_OWNER_AND_ARGUMENT = 2  # references
_HOOKS = {"__reduce_ex__", "__getnewargs__", "__getnewargs_ex__", "__getattr__", "__getattribute__", "__new__", "__del__"}
_PURE_GETSTATE = "river.base.base"  # this module's __getstate__ only adds a version to the attributes, so it may run on a copy
_NEW_OBJECT = copyreg.__newobj__  # type: ignore[attr-defined]


class _Plain:
    pass


class Layout:
    """The names of the attributes that the objects of one class usually have."""

    def __init__(self, kind: type) -> None:
        self._class_names = {name for base in kind.__mro__[:-1] for name in vars(base)}
        has_only_dict = (kind.__basicsize__, kind.__dictoffset__) == (_Plain.__basicsize__, _Plain.__dictoffset__)
        self.is_plain = has_only_dict and "__reduce__" not in self._class_names and kind not in copyreg.dispatch_table
        self._has_getstate = "__getstate__" in self._class_names
        needs_original = self._has_getstate and getattr(kind.__getstate__, "__module__", None) != _PURE_GETSTATE
        self._names: tuple[str, ...] = ()
        self._samples = _SAMPLES if needs_original or self._class_names & _HOOKS else 0

    def state_of(self, instance: Any) -> Any:
        """Returns what pickle stores, or None unless the object has exactly the usual attributes, and has them inline."""
        if self._samples < _SAMPLES:
            self._sample(tuple(vars(instance)))
            return None
        # An object refers to its class, and either to its dict or to each inline value. With one name, the count would be ambiguous.
        if len(self._names) < 2 or len(gc.get_referents(instance)) != len(self._names) + 1:
            return None
        try:
            attributes = {name: getattr(instance, name) for name in self._names}
        except AttributeError:
            return None
        if not self._has_getstate:
            return attributes
        copy = object.__new__(type(instance))
        object.__setattr__(copy, "__dict__", attributes)
        return copy.__getstate__()

    def _sample(self, names: tuple[str, ...]) -> None:
        is_usable = all(type(name) is str and name not in self._class_names for name in names)
        self._names = names if is_usable and (self._samples == 0 or names == self._names) else ()
        self._samples += 1


class InlinePickler(pickle.Pickler):
    """Pickles one value. `layouts` is shared by successive picklers."""

    def __init__(self, layouts: dict[type, Layout]) -> None:
        self._buffer = io.BytesIO()
        super().__init__(self._buffer)
        self._layouts = layouts
        self._with_dicts: list[Any] = []
        self.objects = 0

    def reducer_override(self, value: Any) -> Any:
        kind = type(value)
        layout = self._layouts.get(kind) or self._layouts.setdefault(kind, Layout(kind))
        if not layout.is_plain:
            return NotImplemented
        self.objects += 1
        if state := layout.state_of(value):
            return _NEW_OBJECT, (kind,), state
        self._with_dicts.append(value)
        return NotImplemented

    def dumps(self, value: Any) -> bytes:
        self.dump(value)
        self.clear_memo()  # it refers to the dicts
        return self._buffer.getvalue()

    def unshare_keys(self) -> None:
        """Gives an ordinary dict, which has a fast path, to the objects without inline attributes. Restored objects are such."""
        for each in self._with_dicts:
            with contextlib.suppress(AttributeError, TypeError):  # a class need not allow it
                if type(each.__dict__) is dict and sys.getrefcount(each.__dict__) == _OWNER_AND_ARGUMENT:
                    object.__setattr__(each, "__dict__", dict(each.__dict__.items()))
