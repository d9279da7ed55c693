"""The sources whose elements are part of the program."""

from collections.abc import Iterable, Sequence
from typing import Any

from weir._flink.common.coders import collection_element
from weir._flink.common.memory_table import MemoryTable
from weir._flink.common.typeinfo import LONG, TypeInformation
from weir._flink.datastream.connectors.tables import Source
from weir._flink.datastream.graph import SourceTable
from weir._flink.datastream.runtime.encoding import Snapshot
from weir._flink.datastream.runtime.operators import Operator
from weir._sql.script import code_of
from weir._state_encoding import pickling

_MOST_PACED_ROWS = 1000  # a batch costs about 0.1 ms


def _table(type_: TypeInformation, decode: Operator, column: dict[str, str], values: Sequence[Any]) -> SourceTable:
    def table(batch_rows: int | None, paced: SourceTable | None) -> SourceTable:
        code = code_of(MemoryTable(dict.fromkeys(column, values), batch_rows))
        return SourceTable(type_, decode, column, {"connector": "python", "code": code.name}, needs=(code,), paced=paced)

    return table(None, None if values[_MOST_PACED_ROWS:] else table(1, None))


def table_of(collection: Iterable[Any], type_: TypeInformation) -> SourceTable:
    elements = [collection_element(each, type_) for each in collection]
    pickles = [pickling.dumps(each) for each in elements]
    # The stage carries the program's classes to the processes that unpickle their objects.
    classes = Snapshot([element for element, pickled in zip(elements, pickles, strict=True) if b"__main__" in pickled]).classes
    return _table(type_, Operator(classes), {"value": "BYTES"}, pickles)


class NumberSequenceSource(Source):
    def __init__(self, start: int, end: int) -> None:
        if start > end:
            raise ValueError(f"the start of a sequence must not be after its end, but {start} > {end}")
        self._numbers = range(start, end + 1)

    def _tables(self) -> list[SourceTable]:
        return [_table(LONG, Operator(), {"number": "BIGINT"}, self._numbers)]
