"""Carries the changes that a program has made to its own modules, as by `tax.configure(19)`, to the processes that run its functions.

Such a process imports a module as usual, and then assigns the variables whose values differ from the program's. On another machine, a
variable may differ for good reason, as one that is read from the environment does. `weir submit` therefore records the values after each
import, and carries only those that have changed since.
"""

import contextlib
import functools
import importlib
import io
import pickle
import sys
import threading
import types
import warnings
from collections.abc import Callable, Container, Iterator
from typing import Any, NamedTuple

from weir._shipping.function_pickler import FunctionPickler
from weir._shipping.module_variables import Variable, fingerprint, variables_of
from weir._shipping.own_modules import ImportObserver, is_third_party, own_modules
from weir._shipping.per_process import PerProcessVariables

Home = tuple[str, str]  # the names of a module and of its variable
_MAX_VALUE_BYTES = 64 << 20  # a larger value is usually a model that the import loads anyway
_after_import: dict[str, dict[str, tuple[Any, bytes]]] = {}  # values and their fingerprints, by module and variable


class Snapshot(NamedTuple):
    """One object of the program. Variables that refer to the same object share their snapshot."""

    fingerprint: bytes
    pickled: bytes
    error: str = ""


ModuleState = dict[str, dict[str, Snapshot]]  # by module and variable


def record_imports() -> None:
    @contextlib.contextmanager
    def record(module: types.ModuleType) -> Iterator[None]:
        yield
        _after_import[module.__name__] = {name: (each.value, fingerprint(each.value)) for name, each in variables_of(module).items()}

    sys.meta_path.insert(0, ImportObserver(record, lambda name, file: not is_third_party(name, file)))


class _LimitedBuffer(io.BytesIO):
    def write(self, data: Any) -> int:
        if self.tell() + memoryview(data).nbytes > _MAX_VALUE_BYTES:
            raise ValueError(f"it is larger than {_MAX_VALUE_BYTES >> 20} MiB")
        return super().write(data.raw() if isinstance(data, pickle.PickleBuffer) else data)


def _has_identity(value: Any) -> bool:
    """True if a copy cannot stand in for the value, because it is mutable or, like `MISSING = object()`, equals only itself."""
    kind: Any = type(value)
    is_stored_by_name = value is None or issubclass(kind, type | types.FunctionType | types.ModuleType)
    return (kind.__hash__ is None or kind.__eq__ is object.__eq__) and not is_stored_by_name


class _VariablePickler(FunctionPickler):
    def __init__(self, file: Any, home_of: Callable[[Any], Home | None]) -> None:
        super().__init__(file)
        self._home_of = home_of

    def persistent_id(self, value: Any) -> Home | None:
        return self._home_of(value)

    def reducer_override(self, value: Any) -> Any:
        if type(value) is io.TextIOWrapper:  # cloudpickle would read it
            raise TypeError("it has an open file")
        return super().reducer_override(value)


class _VariableUnpickler(pickle.Unpickler):
    def __init__(self, pickled: bytes, resolve: Callable[[str, str], Any]) -> None:
        super().__init__(io.BytesIO(pickled))
        self._resolve = resolve

    def persistent_load(self, home: Home) -> Any:
        return self._resolve(*home)


class _Snapshots:
    """A part of a value that is also a variable is stored as a reference to that variable, so that the two remain one object."""

    def __init__(self, variables: dict[Home, Any], carried: Container[Home]) -> None:
        self._carried = carried
        self._homes = {id(value): home for home, value in reversed(variables.items()) if _has_identity(value) and "." not in home[1]}
        self._finished: dict[int, Snapshot] = {}
        self._begun: set[int] = set()

    def of(self, value: Any) -> Snapshot:
        if id(value) not in self._begun:
            self._begun.add(id(value))
            self._finished[id(value)] = self._take(value)
        return self._finished[id(value)]

    def _take(self, value: Any) -> Snapshot:
        try:
            _VariablePickler(buffer := _LimitedBuffer(), self._home_of).dump(value)
        except Exception as error:
            return Snapshot(fingerprint(value), b"", str(error) or type(error).__name__)
        return Snapshot(b"" if self._home_of(value) else fingerprint(value), buffer.getvalue())

    def _home_of(self, value: Any) -> Home | None:
        home = self._homes.get(id(value))
        if home is None or home not in self._carried:
            return home
        if id(value) not in self._begun:
            self.of(value)
        return home if id(value) in self._finished else None  # a reference to an unfinished snapshot would form a cycle


def _has_changed(module: str, name: str, value: Any) -> bool:
    if module not in _after_import:
        return False
    initial = _after_import[module].get(name)
    return initial is None or initial[0] is not value or initial[1] != fingerprint(value)


def _is_definition(module: str, name: str, value: Any) -> bool:
    """True for a function or a class under its own name. Its pickle would only refer to this variable."""
    return issubclass(type(value), type | types.FunctionType) and (value.__module__, value.__qualname__) == (module, name)


def capture(*, here: bool) -> ModuleState:
    files = {name: file for name, file in own_modules().items() if not is_third_party(name, file)}
    variables = {(module, name): each.value for module in files for name, each in variables_of(sys.modules[module]).items()}
    if here:
        per_process = PerProcessVariables(files)
        carried = {home: value for home, value in variables.items() if not per_process.includes(*home, value)}
    else:
        carried = {home: value for home, value in variables.items() if _has_changed(*home, value)}
    snapshots = _Snapshots(variables, carried)
    state: ModuleState = {}
    for (module, name), value in carried.items():
        if not _is_definition(module, name, value):
            state.setdefault(module, {})[name] = snapshots.of(value)
    return state


class Restorer:
    """Restores each module when it has been imported, which may be as late as in a call of a function."""

    def __init__(self, state: ModuleState) -> None:
        self._state = state
        self._values: dict[int, Any] = {}  # by the id of their snapshot
        self._pending: dict[int, list[types.ModuleType]] = {}  # by thread
        if state:
            sys.meta_path.insert(0, ImportObserver(self.importing, lambda name, _: name in state))

    @contextlib.contextmanager
    def importing(self, *modules: types.ModuleType) -> Iterator[None]:
        """Waits for the outermost import, since one module may register itself with another, and the snapshots already include that."""
        thread = threading.get_ident()
        is_outermost = thread not in self._pending
        pending = self._pending.setdefault(thread, [])
        try:
            yield
            pending += modules
            while is_outermost and pending:
                self._restore(pending.pop(0))
        finally:
            if is_outermost:
                del self._pending[thread]

    def _restore(self, module: types.ModuleType) -> None:
        variables = variables_of(module)
        changes, errors = {}, {}
        for name, snapshot in self._state.get(module.__name__, {}).items():
            try:
                value = self._value_of(snapshot, variables.get(name))
                if name not in variables or variables[name].value is not value:
                    changes[name] = value
            except Exception as error:
                errors[name] = str(error)
        missing = next((name for name in errors if name not in variables or variables[name].value is None), None)
        for name, value in changes.items():
            *path, attribute = name.split(".")
            if missing and value is True:  # as in `if not _is_connected: _connection = connect()`
                errors[name] = f"it may say that {missing} is set"
            elif name in variables:
                setattr(variables[name].owner, variables[name].attribute, value)
            else:
                with contextlib.suppress(AttributeError):  # its class was removed from the file after the program had imported it
                    setattr(functools.reduce(getattr, path, module), attribute, value)
        for name, reason in errors.items():
            warnings.warn(
                f"functions see the initial value of {module.__name__}.{name}, because the program's value cannot be copied: {reason}; "
                "set it in the open() of a class",
                stacklevel=1,
            )

    def _restored_variable(self, module: str, name: str) -> Any:
        if snapshot := self._state.get(module, {}).get(name):
            return self._value_of(snapshot, variables_of(importlib.import_module(module)).get(name))
        return getattr(importlib.import_module(module), name)

    def _value_of(self, snapshot: Snapshot, current: Variable | None) -> Any:
        if id(snapshot) not in self._values:
            if current and fingerprint(current.value) == snapshot.fingerprint:
                self._values[id(snapshot)] = current.value
            elif snapshot.error:
                raise pickle.PicklingError(snapshot.error)
            else:
                self._values[id(snapshot)] = _VariableUnpickler(snapshot.pickled, self._restored_variable).load()
        return self._values[id(snapshot)]
