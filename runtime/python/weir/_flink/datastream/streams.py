"""DataStream, and the streams that its methods return."""

import functools
import operator
from collections.abc import Callable, Sequence
from typing import Any, Self

from weir._flink.api import Api, notice, unsupported
from weir._flink.common.job_client import CloseableIterator
from weir._flink.common.typeinfo import PICKLED, STRING, TupleTypeInfo, TypeInformation, declared
from weir._flink.common.watermarks import WatermarkStrategy
from weir._flink.datastream import functions
from weir._flink.datastream.functions import OutputTag, method_of
from weir._flink.datastream.graph import Kind, Node
from weir._flink.datastream.runtime import operators
from weir._flink.datastream.runtime.encoding import Snapshot
from weir._flink.datastream.runtime.operators import Operator
from weir._flink.datastream.windowed import AllWindowedStream, WindowedStream
from weir._flink.datastream.windows import CountSlidingWindowAssigner, WindowAssigner
from weir._udf.flink_values import Row

_INTERLEAVING = "the inputs of union() and connect() interleave in no defined order, so results that depend on it can differ from Flink's"


class _Transformation(Api):
    _tuning = ("set_buffer_timeout", "set_description", "set_max_parallelism", "set_uid_hash", "slot_sharing_group")

    def __init__(self, environment: Any, node: Node | None = None) -> None:
        """A program passes only the result of a Java method, which here is a stream already."""
        self._environment = environment if node else environment._environment
        self._node: Node = node or environment._node

    def name(self, name: str) -> Self:
        self._node.name = name
        return self

    def uid(self, uid: str) -> Self:
        self._node.uid = uid
        return self

    def set_parallelism(self, parallelism: int) -> Self:
        self._node.parallelism = parallelism
        return self

    def disable_chaining(self) -> Self:
        self._node.is_chainable = False
        return self


class DataStreamSink(_Transformation): ...


def _row_text(row: Any) -> str:
    if not isinstance(row, Row):
        raise TypeError(f"the declared type is a Row, but the value is the {type(row).__name__} {row!r:.200}")
    return f"{row.get_row_kind()}[{','.join(map(str, row))}]"


def _checked(function: Any, base: type) -> Any:
    method_of(function, base)
    return function


class DataStream(_Transformation):
    _kind = Kind.FUNCTION  # of the operators that read it
    start_new_chain = _Transformation.disable_chaining

    def _then(self, name: str, operator: Operator, output_type: Any) -> "DataStream":
        return self._added(Node(self._kind, [self._node], declared(output_type), name, Snapshot(operator)))

    def _added(self, node: Node) -> "DataStream":
        self._environment._add(node)
        return DataStream(self._environment, node)

    def _elements(self) -> "DataStream":
        """The stream without its key."""
        return self

    def get_name(self) -> str:
        return self._node.name

    def get_type(self) -> TypeInformation:
        return self._node.type

    def get_execution_environment(self) -> Any:
        return self._environment

    def get_execution_config(self) -> Any:
        return self._environment.get_config()

    def force_non_parallel(self) -> Self:
        return self.set_parallelism(1)

    def map(self, func: Any, output_type: Any = None) -> "DataStream":
        return self._then("Map", operators.Map(_checked(func, functions.MapFunction)), output_type)

    def flat_map(self, func: Any, output_type: Any = None) -> "DataStream":
        return self._then("FlatMap", operators.FlatMap(_checked(func, functions.FlatMapFunction)), output_type)

    def filter(self, func: Any) -> "DataStream":
        result = self._then("Filter", operators.Filter(_checked(func, functions.FilterFunction)), self.get_type())
        result._node.keeps_elements = True
        return result

    def process(self, func: Any, output_type: Any = None) -> "DataStream":
        return self._then("PROCESS", operators.Process(func), output_type)

    def project(self, *field_indexes: int) -> "DataStream":
        if not isinstance(type_ := self.get_type(), TupleTypeInfo):
            raise TypeError(f"project() needs a stream of the type Types.TUPLE, not {type_}")
        projected = TupleTypeInfo(type_.parts[index] for index in field_indexes)
        return self._elements().rebalance().map(lambda value: tuple(value[index] for index in field_indexes), projected).rebalance()

    def key_by(self, key_selector: Any, key_type: TypeInformation | None = None) -> "KeyedStream":
        return KeyedStream(self._elements(), operators.SelectKey(_checked(key_selector, functions.KeySelector), declared(key_type)))

    def window_all(self, window_assigner: WindowAssigner) -> AllWindowedStream:
        return AllWindowedStream(self.key_by(functions.NullByteKeySelector()), window_assigner)

    def union(self, *streams: "DataStream") -> "DataStream":
        for other in streams:
            if other.get_type() != self.get_type():
                raise TypeError(f"the streams of a union must have one type, not {self.get_type()} and {other.get_type()}")
        notice(_INTERLEAVING)
        nodes = [each._elements()._node for each in (self, *streams)]
        return DataStream(self._environment, Node(Kind.UNION, nodes, self.get_type(), "Union"))

    def connect(self, ds: "DataStream | BroadcastStream") -> "ConnectedStreams | BroadcastConnectedStream":
        notice(_INTERLEAVING)
        return BroadcastConnectedStream(self, ds) if isinstance(ds, BroadcastStream) else ConnectedStreams(self, ds)

    def forward(self) -> "DataStream":
        return self._elements()

    def rebalance(self) -> "DataStream":
        """The elements stay in their task, which is one of the distributions that Flink may choose."""
        return DataStream(
            self._environment, Node(Kind.PARTITION, [self._elements()._node], self.get_type(), "Partition", keeps_elements=True)
        )

    shuffle = rescale = rebalance

    def partition_custom(self, partitioner: Any, key_selector: Any) -> "DataStream":
        select = operators.SelectPartition(_checked(key_selector, functions.KeySelector), _checked(partitioner, functions.Partitioner))
        return KeyedStream(self._elements(), select)._then("Partition", Operator(), self.get_type())

    def broadcast(self, *descriptors: Any) -> "DataStream | BroadcastStream":
        if descriptors:
            return BroadcastStream(self._elements())
        return self.rebalance()._then("Broadcast", operators.Replicate(), self.get_type()).rebalance()

    def assign_timestamps_and_watermarks(self, watermark_strategy: WatermarkStrategy) -> "DataStream":
        node, type_ = self._elements()._node, self.get_type()
        if assigner := watermark_strategy._assigner:
            node = Node(Kind.TIMESTAMPS, [node], type_, "Timestamps", Snapshot(operators.AssignTimestamps(assigner)), keeps_elements=True)
        if node.is_timed():
            node = Node(Kind.WATERMARKS, [node], type_, "Watermarks", detail=watermark_strategy)
        return DataStream(self._environment, node)

    def get_side_output(self, output_tag: OutputTag) -> "DataStream":
        self._node.has_side_outputs = True
        node = Node(Kind.SIDE_OUTPUT, [self._node], output_tag.type_info, "SideOutput", detail=output_tag.tag_id)
        return DataStream(self._environment, node)

    def cache(self) -> "DataStream":
        notice("cache() keeps nothing, so each job that uses the stream runs its functions again")
        return self.rebalance()

    def invalidate(self) -> None:
        pass

    def print(self, sink_identifier: str | None = None) -> DataStreamSink:
        stream = self
        if self.get_type() == PICKLED or (self.get_type().kind == "RowTypeInfo" and not self.get_type().is_row_data):
            stream = self.map(str if self.get_type() == PICKLED else _row_text, STRING)
        return stream._end(Node(Kind.PRINT, [stream._node], stream.get_type(), "Print", detail=sink_identifier or ""))

    def sink_to(self, sink: Any) -> DataStreamSink:
        if not hasattr(sink, "_table"):
            raise unsupported(f"the sink {type(sink).__name__}", "PyFlink has no sinks in Python; write the elements in map()")
        return self._end(Node(Kind.SINK, [self._elements()._node], self.get_type(), "Sink", detail=sink._table(self.get_type())))

    def add_sink(self, sink_func: Any) -> DataStreamSink:
        return self.sink_to(sink_func)

    def _end(self, node: Node) -> DataStreamSink:
        self._environment._add(node)
        return DataStreamSink(self._environment, node)

    def execute_and_collect(self, job_execution_name: str | None = None, limit: int | None = None) -> CloseableIterator | list[Any]:
        elements = self._environment._collect(self._elements()._node, job_execution_name)
        results = CloseableIterator(elements, elements.close)
        if limit is None:
            return results
        with results:
            return [element for _, element in zip(range(limit), results, strict=False)]


def _combined_field(combine: Callable[[Any, Any], Any], position: int | str, first: Any, second: Any) -> Any:
    """The other fields are those of the key's first element."""
    if isinstance(first, tuple):
        fields: Any = list(first)
        fields[position] = combine(fields[position], second[position])
        return tuple(fields)
    if isinstance(first, list | Row):
        first[position] = combine(first[position], second[position])  # type: ignore[index]
        return first
    if position != 0:
        raise TypeError(f"an element of the class {type(first).__name__} has no field {position!r}")
    return combine(first, second)


def _chosen_element(choose: Any, position: int | str, first: Any, second: Any) -> Any:
    return choose(first, second, key=operator.itemgetter(position) if isinstance(first, tuple | list | Row) else None)


class KeyedStream(DataStream):
    _kind = Kind.KEYED

    def __init__(self, origin: DataStream, selector: Operator) -> None:
        super().__init__(origin._environment, origin._node.with_key(Snapshot(selector)))
        self._origin = origin

    def _elements(self) -> DataStream:
        return self._origin

    def process(self, func: Any, output_type: Any = None) -> DataStream:
        if not isinstance(func, functions.KeyedProcessFunction):
            raise TypeError(f"a keyed stream needs a KeyedProcessFunction, not {type(func).__name__}")
        return self._then("KEYED PROCESS", operators.Process(func), output_type)

    def reduce(self, func: Any) -> DataStream:
        return self._then("Reduce", operators.Reduce(_checked(func, functions.ReduceFunction)), self.get_type())

    def sum(self, position_to_sum: int | str = 0) -> DataStream:
        return self.reduce(functools.partial(_combined_field, operator.add, position_to_sum))

    def min(self, position_to_min: int | str = 0) -> DataStream:
        return self.reduce(functools.partial(_combined_field, min, position_to_min))

    def max(self, position_to_max: int | str = 0) -> DataStream:
        return self.reduce(functools.partial(_combined_field, max, position_to_max))

    def min_by(self, position_to_min_by: int | str = 0) -> DataStream:
        return self.reduce(functools.partial(_chosen_element, min, position_to_min_by))

    def max_by(self, position_to_max_by: int | str = 0) -> DataStream:
        return self.reduce(functools.partial(_chosen_element, max, position_to_max_by))

    def window(self, window_assigner: WindowAssigner) -> WindowedStream:
        return WindowedStream(self, window_assigner)

    def count_window(self, size: int, slide: int = 0) -> WindowedStream:
        return self.window(CountSlidingWindowAssigner(size, slide or size))

    def print(self, sink_identifier: str | None = None) -> DataStreamSink:
        """As in PyFlink, the identifier is not printed."""
        return self._then("Map", Operator(), self.get_type()).print()


def _of_two(kind: Kind, streams: Sequence[DataStream], operator: Operator, output_type: Any) -> DataStream:
    return streams[0]._added(
        Node(kind, [each._node for each in streams], declared(output_type), type(operator).__name__, Snapshot(operator))
    )


class ConnectedStreams(Api):
    def __init__(self, stream1: DataStream, stream2: DataStream) -> None:
        self.stream1, self.stream2 = stream1, stream2

    def key_by(self, key_selector1: Any, key_selector2: Any, key_type: TypeInformation | None = None) -> "ConnectedStreams":
        return ConnectedStreams(self.stream1.key_by(key_selector1, key_type), self.stream2.key_by(key_selector2, key_type))

    def map(self, func: Any, output_type: Any = None) -> DataStream:
        return self._then(operators.CoMap(func), output_type)

    def flat_map(self, func: Any, output_type: Any = None) -> DataStream:
        return self._then(operators.CoFlatMap(func), output_type)

    def process(self, func: Any, output_type: Any = None) -> DataStream:
        return self._then(operators.CoProcess(func), output_type)

    def _then(self, operator: Operator, output_type: Any) -> DataStream:
        streams = self.stream1, self.stream2
        if len({isinstance(each, KeyedStream) for each in streams}) > 1:
            raise unsupported("connecting a keyed stream with one that has no key", "call key_by() on both streams, or on neither")
        return _of_two(Kind.KEYED if isinstance(self.stream1, KeyedStream) else Kind.CONNECTED, streams, operator, output_type)


class BroadcastStream(Api):
    def __init__(self, input_stream: DataStream) -> None:
        self.input_stream = input_stream


class BroadcastConnectedStream(Api):
    def __init__(self, non_broadcast_stream: DataStream, broadcast_stream: BroadcastStream) -> None:
        self._streams = non_broadcast_stream, broadcast_stream.input_stream

    def process(self, func: Any, output_type: Any = None) -> DataStream:
        wanted = (
            functions.KeyedBroadcastProcessFunction if isinstance(self._streams[0], KeyedStream) else functions.BroadcastProcessFunction
        )
        if not isinstance(func, wanted):
            raise TypeError(f"this stream needs a {wanted.__name__}, not {type(func).__name__}")
        return _of_two(Kind.BROADCAST, self._streams, operators.BroadcastProcess(func), output_type)
