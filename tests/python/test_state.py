"""State that stays in Python: when it is serialized, how much of it stays, and when it expires."""

import collections
import contextlib
import datetime
import random
import threading

import pytest
from effort import effort

import weir


def model_class(size):
    class Model:
        """Counts its live instances, and how often it was serialized."""

        alive = 0

        def __init__(self, rows=0):
            self.rows, self.copies = rows, 0
            type(self).alive += 1

        def __del__(self):
            type(self).alive -= 1

        def __reduce__(self):
            self.copies += 1
            return type(self), (self.rows,), {"copies": self.copies, "weights": bytes(size)}

    Model.__module__, Model.__qualname__ = "__main__", "Model"
    return Model


def learned(keys, size, cache_mb):
    class Learns:
        model = weir.Pickled(model_class(size))

        def process(self, row, context):
            self.model.rows += 1
            return self.model.rows, self.model.copies, self.model.alive

    steps = weir.from_rows({"key": keys}).key_by("key").process(Learns, cache_mb=cache_mb, rows=int, copies=int, alive=int)
    return steps.to_arrow(parallelism=1).to_pydict()


@pytest.mark.parametrize("cache_mb", [None, 0.01])
def test_a_model_is_rarely_serialized_even_if_it_is_larger_than_the_cache(cache_mb):
    results = learned([0] * 50_000, 100_000, cache_mb)
    assert results["rows"] == list(range(1, 50_001))
    assert max(results["copies"]) < 10


def test_the_cache_is_bounded_and_evicted_keys_come_back():
    results = learned([*range(12_000)] * 2, 2000, 1)
    assert results["rows"] == [1] * 12_000 + [2] * 12_000
    assert max(results["alive"]) < 5000  # a few batches


class Recent:
    last = weir.Value(list[int], collections.deque(maxlen=3))
    counts = weir.Map(int, int, ttl="1d")

    def process(self, row, context):
        self.last.append(row.x)
        self.counts[row.x % 3] = self.counts.get(row.x % 3, 0) + 1
        if row.x % 11 == 0:
            self.counts = {}
        return row.x, sum(self.last) + sum(self.counts.values())


@pytest.mark.parametrize(("cache_mb", "state"), effort([(0, "disk")], [(0, "memory"), (1, "disk"), (None, "disk")]))
def test_results_do_not_depend_on_the_cache(tmp_path, cache_mb, state):
    chance, Row = random.Random(1), collections.namedtuple("Row", "key x")
    rows = [Row(int(5000 ** chance.random()), x) for x in range(effort(10_000, 100_000))]
    functions = {row.key: Recent() for row in rows}
    for function in functions.values():
        function.last, function.counts = collections.deque(maxlen=3), {}
    steps = weir.from_rows(rows).key_by("key").process(Recent, cache_mb=cache_mb, x=int, y=int)
    got = steps.collect(parallelism=2, state=state, state_dir=tmp_path, checkpoint_interval="100ms")
    assert sorted((row["x"], row["y"]) for row in got) == [functions[row.key].process(row, None) for row in rows]


@pytest.mark.parametrize("interval", ["20ms", "1h"])
def test_a_value_expires_when_its_key_is_unused(tmp_path, interval):
    class Expires:
        short = weir.Value(list[int], collections.deque(maxlen=2), ttl="100ms")
        long = weir.Value(int, ttl="1h")
        forever = weir.Value(int)

        def process(self, row, context):
            self.short.append(row.x)
            self.long = self.forever = row.x
            context.clock_timer_at(context.now + datetime.timedelta(milliseconds=500))

        def on_timer(self, time, context):
            return repr((self.short, self.long, self.forever))

    (tmp_path / "a.json").write_text('{"x": 7}\n')
    followed = weir.source("in", weir.JsonFile(tmp_path / "*.json").with_options({"source.monitor-interval": "1 s"}))
    rows = followed.key_by("x").process(Expires, seen=str).rows(parallelism=1, state_dir=tmp_path / "state", checkpoint_interval=interval)
    with contextlib.closing(rows):
        assert next(rows)["seen"] == "(deque([], maxlen=2), 7, 7)"


def test_a_ttl_can_be_added_changed_and_removed(tmp_path):
    (tmp_path / "in").mkdir()
    for run, (ttl, wanted) in enumerate([(None, 1), ("1h", 2), ("1ms", 1), ("1h", 1), (None, 2)]):

        class Counts:
            count = weir.Value(int, 0, ttl=ttl)

            def process(self, row, context):
                self.count += 1
                return self.count

        (tmp_path / f"in/{run}.json").write_text(f'{{"key": {run // 3}}}\n')
        steps = weir.source("in", weir.JsonFile(tmp_path / "in")).key_by("key").process("counts", Counts, n=int)
        options = {"savepoint": tmp_path / f"saved{run}", "from_savepoint": tmp_path / f"saved{run - 1}" if run else None}
        assert [row["n"] for row in steps.rows(parallelism=1, state_dir=tmp_path / f"state{run}", **options)] == [wanted]


def test_state_with_a_lambda_is_restored_and_results_may_be_lists():
    class Counts:
        counts = weir.Pickled(lambda: collections.defaultdict(lambda: 10))

        def process(self, row, context):
            self.counts[len(self.counts)] += 1
            results = [] if row.key else list(self.counts.items())
            return iter(results) if len(results) == 1 else results

    steps = weir.from_rows({"key": [*range(3000), 0]}).key_by("key").process(Counts, cache_mb=0, a=int, b=int)
    assert [(row["a"], row["b"]) for row in steps.collect(parallelism=1)] == [(0, 11), (0, 11), (1, 11)]


def test_invalid_state_is_refused_by_name():
    class Locks:
        lock = weir.Pickled(threading.Lock)

        def process(self, row, context):
            return 1

    keyed, function = weir.from_rows({"key": [1]}).key_by("key"), Locks()
    with pytest.raises(weir.JobFailed, match=r"self\.lock cannot be stored"):
        keyed.process(function, x=int).collect(parallelism=1)
    function.total = weir.Value(int)
    with pytest.raises(weir.PipelineError, match="'total' in the body of the class"):
        keyed.process(function, x=int)


def test_the_processing_time_of_the_first_row_does_not_precede_open():
    class Opens:
        def open(self):
            self.opened = datetime.datetime.now(datetime.UTC).replace(tzinfo=None)

        def process(self, row, context):
            return context.now > self.opened - datetime.timedelta(milliseconds=20)  # the engine's clock is coarser

    assert weir.from_rows({"key": [1]}).key_by("key").process(Opens, later=bool).collect(parallelism=1) == [{"key": 1, "later": True}]
