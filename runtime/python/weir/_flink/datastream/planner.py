"""Translates the graph of a DataStream program to SQL.

The graph is cut into stages at shuffles, unions and watermark generators. Each stage is a view with one call of PYTHON. Between stages, an
element is a row with a pickle `value`, its timestamp `time`, and before a shuffle its encoded `key`.
"""

import collections
import itertools
from collections.abc import Iterable, Iterator, Mapping, Sequence

from weir._flink.common.typeinfo import PICKLED, TypeInformation
from weir._flink.datastream.graph import Kind, Node, SinkTable, SourceTable
from weir._flink.datastream.runtime.contexts import Task
from weir._flink.datastream.runtime.encoding import Snapshot
from weir._flink.datastream.runtime.operators import Operator
from weir._flink.datastream.runtime.outlets import Outlet, Print, TableOutlet, Wire
from weir._flink.datastream.runtime.servers import Stage
from weir._flink.datastream.runtime.stage import Step, result_columns
from weir._sql import quoting
from weir._sql.script import Definition, Function, Needs, code_of, merged
from weir.column_types import row_of
from weir.connectors import options_text

_CHAINS_FROM = (Kind.FUNCTION, Kind.KEYED, Kind.CONNECTED)
_CHAINS_TO = (Kind.FUNCTION, Kind.TIMESTAMPS, Kind.KEY)
_numbers: Mapping[str, Iterator[int]] = collections.defaultdict(lambda: itertools.count(1))


class Plan:
    """Runs `roots` and all before them."""

    def __init__(self, roots: Sequence[Node], task: Task, watermark_ms: int, prefix: str = "") -> None:
        self._task, self._watermark_ms, self._prefix = task, watermark_ms, prefix
        self._definitions: list[Definition] = []
        self.inserts: list[str] = []
        self.nodes = list(dict.fromkeys(each for root in roots for each in root.lineage()))
        self._consumers: dict[Node, list[Node]] = {node: [] for node in self.nodes}
        for node in self.nodes:
            for each in node.inputs:
                self._consumers[each].append(node)
        self.queries: dict[Node, str] = {}  # of the sinks, and of the results that reach another stage
        for node in self.nodes:
            if node.kind.begins_stage():
                self._add_stage(node)
        for node in self.nodes:
            if node.kind is Kind.SINK and node.detail.options:
                self._add_sink(self._name("sink", node.uid), node.detail, self.queries[node])

    @property
    def needs(self) -> Needs:
        return merged(self._definitions)

    def _name(self, word: str, uid: str = "") -> str:
        """State is stored under these names. Each kind has its own numbers, so that a new step of another kind does not change them."""
        name = uid or self._prefix + word
        number = next(_numbers[name])
        return name if uid and number == 1 else f"{name}-{number}"

    def _view(self, name: str, query: str) -> str:
        self._definitions.append(Definition(name, f"CREATE TEMPORARY VIEW {quoting.name(name)} AS {query}"))
        return quoting.name(name)

    def _table(self, name: str, parts: Iterable[str], options: Mapping[str, str]) -> str:
        statement = f"CREATE TEMPORARY TABLE {quoting.name(name)} ({', '.join(parts)}) WITH ({options_text(options)})"
        self._definitions.append(Definition(name, statement))
        return quoting.name(name)

    def _add_sink(self, name: str, sink: SinkTable, query: str) -> None:
        self._definitions += sink.needs
        parts = [
            f"{quoting.name(sink.names.get(column, column))} {type_.sql}"
            + (f" METADATA FROM '{sink.metadata[column]}'" if column in sink.metadata else "")
            for column, type_ in sink.columns.items()
        ]
        parts += [f"PRIMARY KEY ({quoting.names(sink.key)}) NOT ENFORCED"] if sink.key else []
        self.inserts.append(f"INSERT INTO {self._table(name, parts, sink.options)} {query}{sink.on_conflict}")

    def _source_query(self, node: Node) -> tuple[str, list[str]]:
        source: SourceTable = node.detail
        # A function that sleeps may simulate a live input. Pacing would also change the order of several inputs, and make elements late.
        if source.paced and not any(each.kind in (Kind.SOURCE, Kind.WATERMARKS) and each is not node for each in self.nodes):
            source = source.paced
        self._definitions += source.needs
        if source.query:
            values, origin = dict(source.columns), f"({source.query})"
        else:
            values = {name: quoting.name(source.names.get(name, name)) for name in source.columns}
            parts = [f"{values[name]} {declaration}" for name, declaration in source.columns.items()]
            origin = self._table(self._name("source", node.uid), parts, source.options)
        values = {"time": "CAST(NULL AS BIGINT)"} | values
        query = f"SELECT {', '.join(f'{value} AS `{name}`' for name, value in values.items())} FROM {origin}"
        if node.strategy and "time" in source.columns and not self._task.is_batch:
            query = self._with_watermarks(query, "time", node.strategy._arguments(is_shuffled=False))
        return query, list(values)

    def _with_watermarks(self, query: str, column: str, arguments: str) -> str:
        call = f"WITH_WATERMARK(TABLE ({query}), DESCRIPTOR(`{column}`), {arguments}, step_ms => {self._watermark_ms}, periodic => TRUE)"
        return f"SELECT * FROM {self._view(self._name('watermarks'), f'SELECT * FROM {call}')}"

    def _input_query(self, node: Node) -> tuple[str, list[str]]:
        """Returns the rows that a stage reads, and the columns that Python needs."""
        if node.kind is Kind.SOURCE:
            return self._source_query(node)
        if node.kind in (Kind.UNION, Kind.WATERMARKS):
            self.queries[node] = self._passed_on(node)
            return self.queries[node], ["time", "value"]
        if len(node.inputs) == 1:
            return self.queries[node.inputs[0]], ["time", "value"]
        selects = []
        for index, each in enumerate(node.inputs):
            key = "`key`" if each.has_key() else "'None' AS `key`"
            selects.append(f"SELECT `time`, {index} AS `input`, `value`, {key}, 'all' AS `shard` FROM ({self.queries[each]})")
        return " UNION ALL ".join(selects), ["time", "input", "value", *(["key"] if node.kind is Kind.BROADCAST else [])]

    def _passed_on(self, node: Node) -> str:
        listed = quoting.names(self._wire(node).columns)
        inputs = [self.queries[each] for each in node.inputs]
        if node.kind is Kind.WATERMARKS and not self._task.is_batch:
            is_shuffled = any(each.kind in (Kind.KEYED, Kind.BROADCAST) for each in node.lineage())
            inputs = [self._with_watermarks(inputs[0], "mark", node.detail._arguments(is_shuffled=is_shuffled) + ", per_task => TRUE")]
        return " UNION ALL ".join(f"SELECT {listed} FROM ({each})" for each in inputs)

    def _wire(self, node: Node) -> Wire:
        def needs_mark(consumer: Node) -> bool:
            return consumer.kind is Kind.WATERMARKS or (consumer.kind is Kind.UNION and any(map(needs_mark, self._consumers[consumer])))

        return Wire(has_key=node.has_key(), has_mark=any(map(needs_mark, self._consumers[node])))

    def _add_stage(self, head: Node) -> None:
        query, reads = self._input_query(head)
        if head.kind in (Kind.UNION, Kind.WATERMARKS) and all(each.kind.begins_stage() for each in self._consumers[head]):
            return
        outlets: dict[Node, Outlet] = {}
        stage = Stage(self._step(head, outlets), reads, self._task, head.is_timed())
        code = code_of(Function(stage, reads, "stage"))
        self._definitions.append(code)
        key = {Kind.KEYED: "key", Kind.BROADCAST: "shard"}.get(head.kind)
        call = (
            f"PYTHON(TABLE ({query}){f' PARTITION BY `{key}`' if key else ''}, name => 'python', "
            f"code => '{code.name}', kind => '{'process' if key else 'transform'}', reads => DESCRIPTOR({quoting.names(reads)}), "
            f"adds => CAST(NULL AS {row_of(result_columns(list(outlets.values()))).sql})"
            f"{', state => CAST(NULL AS ROW<`state` BYTES>)' if key else ''})"
        )
        view = self._view(self._name("keyed", head.uid) if key else self._name("functions"), f"SELECT * FROM {call}")
        for port, (node, outlet) in enumerate(outlets.items()):
            listed = ", ".join(f"`{outlet.result_name(name, port)}` AS `{name}`" for name in outlet.columns)
            self.queries[node] = f"SELECT {listed} FROM {view}" + (f" WHERE `port` = {port}" if len(outlets) > 1 else "")
        if not outlets:
            self.inserts.append(
                f"INSERT INTO {self._table(self._name('end'), ['`port` BIGINT'], {'connector': 'blackhole'})} SELECT `port` FROM {view}"
            )

    def _step(self, node: Node, outlets: dict[Node, Outlet]) -> Step:
        def outlet(operator: Outlet) -> Step:
            outlets[node] = operator
            return Step(Snapshot(operator), port=len(outlets) - 1)

        if node.kind is Kind.SINK:
            return outlet(TableOutlet(node.detail.columns, node.detail.convert))
        if node.kind is Kind.PRINT:
            return Step(Snapshot(Print(node.detail, node.type, node.parallelism)))
        step = Step(node.operator or Snapshot(Operator()), node.name, self._coerced_type(node), node.has_side_outputs)
        for each in self._consumers[node]:
            if each.kind is Kind.SIDE_OUTPUT:
                step.side_outputs.setdefault(each.detail, []).append(self._step(each, outlets))
            elif not each.kind.begins_stage():
                step.consumers.append(self._step(each, outlets))
        if node not in self.queries and any(each.kind.begins_stage() for each in self._consumers[node]):
            step.consumers.append(outlet(self._wire(node)))
        return step

    # PyFlink chains a function to its only consumer if that is a function too. No coder converts the elements between these.

    def _is_chained(self, node: Node) -> bool:
        if len(self._consumers[node]) != 1 or node.kind not in _CHAINS_FROM or node.has_side_outputs:
            return False
        consumer = self._consumers[node][0]
        has_same_tasks = (consumer.parallelism or self._task.parallelism) == (node.parallelism or self._task.parallelism)
        return consumer.kind in _CHAINS_TO and consumer.is_chainable and has_same_tasks

    def _has_raw_results(self, node: Node) -> bool:
        """Whether its results come from a function, and have not passed a coder yet."""
        if node.keeps_elements:
            return self._is_chained(node.inputs[0]) and self._has_raw_results(node.inputs[0])
        return node.kind not in (Kind.SOURCE, Kind.UNION, Kind.WATERMARKS)

    def _coerced_type(self, node: Node) -> TypeInformation | None:
        return node.type if node.type != PICKLED and self._has_raw_results(node) and not self._is_chained(node) else None
