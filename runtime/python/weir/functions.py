"""User-defined functions. They run in Python processes next to the engine, one process per task.

A function may be an object, or a class that takes no arguments. Each task then has its own copy, and calls these methods if they exist:

    open()            # before the first row: open connections and load files here
    on_checkpoint()   # before each checkpoint: flush buffers, because a resumed job does not repeat these rows
    close()           # after the last row, and when the task stops, fails or moves

Files that are attributes of the object are flushed at each checkpoint and at the end.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, Literal, TypeVar

from weir.column_types import columns_of
from weir.errors import PipelineError

F = TypeVar("F")
Form = Literal["numpy", "arrow", "pandas", "polars"]


class Row(tuple[Any, ...]):
    """The argument of a row function: a named tuple that can also be read like a dict. A column hides a method of the same name."""

    __slots__ = ()
    _fields: tuple[str, ...]

    def keys(self) -> tuple[str, ...]:
        """Returns the column names."""
        return self._fields

    def values(self) -> tuple[Any, ...]:
        """Returns the values, which iteration also yields."""
        return tuple(self)

    def items(self) -> Any:
        """Returns the pairs of column name and value."""
        return self._asdict().items()

    def get(self, name: str, default: Any = None) -> Any:
        """Returns the value of a column, or `default` if there is no such column."""
        return self[name] if name in self._fields else default

    if TYPE_CHECKING:
        count: Any  # likely column names, which hide the methods of tuple
        index: Any

        def __getattr__(self, name: str) -> Any: ...
        def __getitem__(self, key: Any) -> Any: ...


def _declaring(form: str, adds: dict[str, Any]) -> Callable[[F], F]:
    columns_of(adds)

    def declare(function: F) -> F:
        function.weir_form, function.weir_adds = form, adds  # type: ignore[attr-defined]
        return function

    return declare


def batch(form: Form = "numpy", /, **adds: Any) -> Callable[[F], F]:
    """Declares a function that takes a batch of rows, and the columns that it returns.

        @weir.batch(risk=float)
        def score(batch):
            return {"risk": 1 / (1 + np.exp(3 - 4 * batch["cpu"]))}

    The function receives a weir.Batch of NumPy arrays or, depending on `form`, a pyarrow RecordBatch or a data frame. It returns a dict of
    arrays, a table or a data frame. For a single column, it may return just the array. Results are matched to the rows by the row
    numbers in a pandas index, by the input columns that they include, or else by position.
    """
    if form not in ("numpy", "arrow", "pandas", "polars"):
        raise PipelineError("weir.batch takes 'numpy', 'arrow', 'pandas' or 'polars', and the columns that the function returns")
    return _declaring(form, adds)


def row(**adds: Any) -> Callable[[F], F]:
    """Declares a function that takes a row, or a class for KeyedStream.process, and the columns that it returns.

        @weir.row(domain=str)
        def domain(row):
            return row.email.partition("@")[2]

    A column is read as `row.name` or `row["name"]`. `"name" in row`, `row.get` and `dict(row)` work as for a dict.
    The result is a dict, a tuple or a dataclass. For a single column, it may be just the value.
    """
    return _declaring("row", adds)
