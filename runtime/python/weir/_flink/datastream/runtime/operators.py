"""The operators that call a program's functions. Each turns the function that takes its results into one that takes its input."""

import pickle
from collections.abc import Callable
from typing import Any

from weir._flink.common.coders import coder_of
from weir._flink.common.typeinfo import PICKLED, TypeInformation
from weir._flink.datastream import functions
from weir._flink.datastream.functions import Function, method_of
from weir._flink.datastream.runtime.backend import EVENT, Backend, NestedBackend
from weir._flink.datastream.runtime.contexts import ProcessContext, RuntimeContext
from weir._flink.datastream.runtime.encoding import encode_key
from weir._flink.datastream.runtime.handles import MapState, ReadOnlyBroadcastState
from weir._flink.datastream.windows import END_OF_TIME
from weir._state_encoding import pickling

Emit = Callable[[Any], object]


class Operator:
    """Passes its elements on. An operator with two inputs takes pairs of an input's index and an element."""

    backend_class = Backend
    needs_sorting = True  # in batch mode, whether the elements of a key must wait for the end even if they have no timestamps

    def __init__(self, function: Any = None) -> None:
        self.function = function

    def open(self, context: RuntimeContext, emit: Emit) -> Emit:
        if isinstance(self.function, Function):
            self.function.open(context)
        return self._bind(context, emit)

    def close(self) -> None:
        if isinstance(self.function, Function):
            self.function.close()

    def on_timer(self, clock: int, time: int, namespace: Any) -> None:
        pass

    def priority(self, element: Any) -> int:
        """In batch mode, elements with a lower number are processed first."""
        return 0

    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        return emit


class Map(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        function = method_of(self.function, functions.MapFunction)
        return lambda value: emit(function(value))


class FlatMap(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        function = method_of(self.function, functions.FlatMapFunction)

        def process(value: Any) -> None:
            for result in function(value):
                emit(result)

        return process


class Filter(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        function = method_of(self.function, functions.FilterFunction)
        return lambda value: emit(value) if function(value) else None


class Replicate(Operator):
    """broadcast() gives each element to every task of the next operator."""

    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        others = range(context.get_number_of_parallel_subtasks() - 1)
        return lambda value: [*map(emit, [value, *(pickle.loads(pickling.dumps(value)) for _ in others)])]


class AssignTimestamps(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        task, extract = context._task, self.function.extract_timestamp

        def process(value: Any) -> None:
            before = task.timestamp
            timestamp = extract(value, before)
            if type(timestamp) is not int and not hasattr(timestamp, "__int__"):
                raise TypeError(f"extract_timestamp() must return milliseconds as an integer, not {timestamp!r:.200}")
            task.timestamp = int(timestamp)
            emit(value)
            task.timestamp = before

        return process


class SelectKey(Operator):
    def __init__(self, selector: Any, key_type: TypeInformation) -> None:
        super().__init__(selector)
        self._type = key_type

    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        task, select = context._task, self._selector(context)
        coder = None if self._type == PICKLED else coder_of(self._type)

        def process(value: Any) -> None:
            task.key = encode_key(coder(select(value)) if coder else select(value))
            emit(value)

        return process

    def _selector(self, context: RuntimeContext) -> Callable[[Any], Any]:
        return method_of(self.function, functions.KeySelector)


class SelectPartition(SelectKey):
    def __init__(self, selector: Any, partitioner: Any) -> None:
        super().__init__(selector, PICKLED)
        self._partitioner = Operator(partitioner)

    def _selector(self, context: RuntimeContext) -> Callable[[Any], Any]:
        self._partitioner.open(context, id)
        select, partition = super()._selector(context), method_of(self._partitioner.function, functions.Partitioner)
        return lambda value: partition(select(value), context.get_number_of_parallel_subtasks())

    def close(self) -> None:
        self._partitioner.close()
        super().close()


class Reduce(Operator):
    needs_sorting = False

    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        reduce, backend = method_of(self.function, functions.ReduceFunction), ProcessContext(context)._keyed()
        self._emit, self._backend = emit, backend

        def process(value: Any) -> None:
            data = backend.data
            current = data.get("reduced")
            data["reduced"] = result = value if current is None else reduce(current, value)
            if not context._task.is_batch:
                emit(result)
            elif current is None:
                backend.set_timer(EVENT, END_OF_TIME, None)

        return process

    def on_timer(self, clock: int, time: int, namespace: Any) -> None:
        if (result := self._backend.data.pop("reduced", None)) is not None:
            self._emit(result)


class Process(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        self._emit, self._ctx = emit, ProcessContext(context)
        return self._processor(self._ctx, emit)

    def _processor(self, ctx: ProcessContext, emit: Emit) -> Emit:
        process_element = self.function.process_element

        def process(value: Any) -> None:
            for result in process_element(value, ctx) or ():
                emit(result)

        return process

    def on_timer(self, clock: int, time: int, namespace: Any) -> None:
        self._ctx._clock = clock
        for result in self.function.on_timer(time, self._ctx) or ():
            self._emit(result)


class CoProcess(Process):
    def _processor(self, ctx: ProcessContext, emit: Emit) -> Emit:
        methods = self.function.process_element1, self.function.process_element2
        return lambda pair: [*map(emit, methods[pair[0]](pair[1], ctx) or ())]


class CoMap(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        methods = self.function.map1, self.function.map2
        return lambda pair: None if (result := methods[pair[0]](pair[1])) is None else emit(result)


class CoFlatMap(Operator):
    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        methods = self.function.flat_map1, self.function.flat_map2
        return lambda pair: [*map(emit, methods[pair[0]](pair[1]) or ())]


class _BroadcastContext(ProcessContext):
    def __init__(self, context: RuntimeContext, handle: type[ReadOnlyBroadcastState]) -> None:
        super().__init__(context)
        self._handle = handle

    @property
    def data(self) -> dict[Any, Any]:
        return self._keyed().root

    def get_broadcast_state(self, state_descriptor: Any) -> ReadOnlyBroadcastState:
        return self._handle(self, ("broadcast", state_descriptor.name), state_descriptor)


class BroadcastProcess(Process):
    """It runs in one task, since the engine stores only keyed state. Its elements are triples, which end with the encoded key."""

    backend_class = NestedBackend

    def _bind(self, context: RuntimeContext, emit: Emit) -> Emit:
        self._emit, self._ctx = emit, _BroadcastContext(context, ReadOnlyBroadcastState)
        function, reading, writing, backend = self.function, self._ctx, _BroadcastContext(context, MapState), context._backend
        replicate = Replicate().open(context, emit)  # in Flink, every task processes a broadcast element
        assert isinstance(backend, NestedBackend)

        def process(triple: Any) -> None:
            is_broadcast, value, key = triple
            if is_broadcast:
                for result in function.process_broadcast_element(value, writing) or ():
                    replicate(result)
                return
            backend.select(key)
            for result in function.process_element(value, reading) or ():
                emit(result)

        return process

    def priority(self, element: Any) -> int:
        return 0 if element[0] else 1
