"""User-defined functions. They run in Python processes next to the engine, one process per task.

A function may be an object. Each task then has its own copy, and calls these methods if they exist:

    open()            # before the first row: open connections and load files here
    on_checkpoint()   # before each checkpoint: flush buffers, because a resumed job does not repeat these rows
    close()           # after the last row, and when the task stops, fails or moves

Files that are attributes of the object are flushed at each checkpoint and at the end.
"""

from collections.abc import Callable
from typing import Any, Literal, TypeVar

from weir.column_types import columns_of
from weir.errors import PipelineError

F = TypeVar("F", bound=Callable[..., Any])
Form = Literal["numpy", "arrow", "pandas", "polars"]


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
    arrays, a table or a data frame. For a single column, it may return just the array. Results are matched to the rows by position, or by
    the index of a pandas result.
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
