"""No row is lost between the engine and Python: loops that are resumed, functions that buffer, and standard input."""

import atexit
import contextlib
import itertools
import signal
import subprocess
import sys

import pytest
from effort import effort

import weir

COUNT = 40_000  # more than the queue before the loop holds
NOWHERE = weir.Table({"connector": "blackhole"})


def numbers(count=COUNT):
    return weir.from_rows({"n": range(count)}, "numbers")


def run(program, *words, **how):
    return subprocess.run([sys.executable, "-c", program, *map(str, words)], capture_output=True, text=True, timeout=600, **how)


@pytest.mark.parametrize("count", effort([10], [10, COUNT]))
def test_a_resumed_loop_gets_every_row_that_it_has_not_processed(tmp_path, count):
    seen = []
    for parallelism, fails_at in (1, 5), (3, count // 2), (2, None):
        with contextlib.suppress(ConnectionError):
            for row in numbers(count).rows(state_dir=tmp_path, resume=True, parallelism=parallelism, checkpoint_interval="10ms"):
                if row["n"] == fails_at:
                    raise ConnectionError
                seen.append(row["n"])
    assert set(seen) == set(range(count))
    assert list(numbers(count).rows(state_dir=tmp_path, resume=True)) == []


def test_a_loop_that_was_left_goes_on_with_the_row_at_which_it_was_left(tmp_path):
    options = {"connector": "datagen", "rows-per-second": 10**6, "fields.n.kind": "sequence", "fields.n.start": 0, "fields.n.end": 10**15}
    endless = weir.source("endless", weir.Table(options, n=int))
    for first in 0, 149, 298:
        with contextlib.closing(endless.rows(state_dir=tmp_path, resume=True, parallelism=1)) as rows:
            assert [row["n"] for row in itertools.islice(rows, 150)] == list(range(first, first + 150))


KILLED = """
import os, signal, sys, weir

class Dies:
    checkpoints = 0

    def __call__(self, row):
        return 0

    def on_checkpoint(self):
        self.checkpoints += 1
        if self.checkpoints == 3 and first:
            os.kill(program, 9)

program, first = os.getpid(), sys.argv[3] == "first"
options = {"connector": "datagen", "rows-per-second": 200 if first else 10**6, "fields.n.kind": "sequence"}
rows = weir.source("numbers", weir.Table(options | {"fields.n.start": 0, "fields.n.end": 20_000}, n=int)).map("dies", Dies(), zero=int)
how = {"state_dir": sys.argv[1], "resume": True, "checkpoint_interval": "10ms", "parallelism": 1}
for row in getattr(rows, sys.argv[2])(**how):
    if first:
        signal.pause()
    print(row["n"])
"""


@pytest.mark.parametrize("method", effort(["rows"], ["rows", "collect"]))
def test_rows_that_wait_for_the_program_survive_a_kill(tmp_path, method):
    assert run(KILLED, tmp_path, method, "first").returncode == -signal.SIGKILL
    assert run(KILLED, tmp_path, method, "second").stdout.split() == list(map(str, range(20_001)))


def test_state_that_was_stored_without_the_final_order_by_is_resumed(tmp_path):
    """Releases up to 0.11 planned the query as the first run does here, with a step after ORDER BY."""
    last_steps = """
sums = weir.sql("SELECT MOD(n, 3) AS k, COUNT(*) + SUM(zero) AS n FROM r GROUP BY MOD(n, 3) ORDER BY k", r=rows)
rows = sums.select("k", "n") if first else sums
for row in"""
    program = KILLED.replace("for row in", last_steps)
    assert run(program, tmp_path, "collect", "first").returncode == -signal.SIGKILL
    second = run(program, tmp_path, "collect", "second")
    assert second.stdout.split() == ["6667"] * 3
    assert "ORDER BY does not sort these results" in second.stderr


def saver(path):
    class Save:
        def open(self):
            self.lot = []

        def __call__(self, row):
            self.lot.append(f"{row.n}\n")
            return True

        def process(self, row, context):
            return self(row)

        def close(self):
            with open(path, "a") as file:
                file.write("".join(self.lot))

    return Save()


@pytest.mark.parametrize(
    "step",
    [
        lambda rows, save: rows.map(save, done=bool),
        lambda rows, save: rows.flat_map(save, done=bool),
        lambda rows, save: rows.filter(save),
        lambda rows, save: rows.key_by("n").process(save, done=bool),
    ],
    ids=["map", "flat_map", "filter", "process"],
)
def test_a_function_is_closed_once_after_its_last_row(tmp_path, step):
    weir.run(step(numbers(250), saver(tmp_path / "saved")).sink("out", NOWHERE), parallelism=2)
    assert sorted(map(int, (tmp_path / "saved").read_text().split())) == list(range(250))


def test_an_exception_in_close_fails_the_job(tmp_path):
    with pytest.raises(weir.JobFailed, match="FileNotFoundError"):
        numbers(3).map(saver(tmp_path / "missing/saved"), done=bool).collect()


def test_a_function_is_closed_when_the_job_fails_and_its_process_exits_normally(tmp_path):
    class Fails:
        def open(self):
            atexit.register((tmp_path / "exited").touch)

        def __call__(self, row):
            raise ConnectionError

        def close(self):
            (tmp_path / "closed").touch()

    with pytest.raises(weir.JobFailed, match="ConnectionError"):
        numbers(3).map(Fails(), done=bool).collect()
    assert sorted(file.name for file in tmp_path.iterdir()) == ["closed", "exited"]


def test_what_a_checkpoint_covers_has_been_written(tmp_path):
    class Save:
        def open(self):
            self.lot, self.file = [], open(tmp_path / "saved", "a")  # noqa: SIM115

        def process(self, row, context):
            self.lot.append(f"{row.n}\n")
            return row.n

        def on_checkpoint(self):
            self.file.writelines(self.lot)
            self.lot = []

    options = {"connector": "datagen", "rows-per-second": 1000, "fields.n.kind": "sequence", "fields.n.start": 0, "fields.n.end": 10**9}
    saved = weir.source("endless", weir.Table(options, n=int)).key_by("n").process(Save, same=int)
    with contextlib.closing(saved.rows(state_dir=tmp_path / "state", checkpoint_interval="10ms", parallelism=1)) as rows:
        next(row for row in rows if len((tmp_path / "saved").read_text().split()) > 50)
    lines = (tmp_path / "saved").read_text().split()
    assert lines == list(map(str, range(len(lines))))


def test_a_method_called_close_that_serves_another_purpose_is_not_called():
    class Sessions:
        count = weir.Value(int, 0)

        def process(self, row, context):
            return self.close()

        def close(self):
            return self.count + 1

    class Doors:
        def __call__(self, row):
            return self.close(row)

        def close(self, row):
            return row.one

    assert numbers(1).key_by("n").process(Sessions, one=int).map(Doors(), same=int).collect() == [{"n": 0, "one": 1, "same": 1}]


@pytest.mark.parametrize(
    "table", ["weir.JsonFile('-', a=int)", "weir.Table({'connector': 'filesystem', 'path': '-', 'format': 'json'}, a=int)"]
)
def test_the_path_dash_is_the_standard_input_of_the_program(table):
    assert run(f"import weir; print(weir.source('lines', {table}).collect())", input='{"a": 1}\n').stdout == "[{'a': 1}]\n"


def test_a_function_logs_as_the_program_has_configured(tmp_path):
    program = """if True:
        import logging, sys, weir
        logging.basicConfig(level=logging.INFO, format="%(levelname)s %(name)s %(message)s")
        log = logging.getLogger("job")
        log.addHandler(logging.FileHandler(sys.argv[1], "w"))
        logging.getLogger("chatty").setLevel(logging.ERROR)
        log.info("begins")
        def logs(row):
            log.info("seen %d", row.n)
            log.debug("hidden")
            logging.getLogger("chatty").warning("hidden")
        weir.from_rows([{"n": 1}]).map(logs, nothing=int).collect()
    """
    assert run(program, tmp_path / "log").stderr == "INFO job begins\nINFO job seen 1\n"
    assert (tmp_path / "log").read_text() == "begins\nseen 1\n"
