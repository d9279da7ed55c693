"""Programs as users run them."""

import os
import pathlib
import re
import signal
import subprocess
import sys

from effort import long_only

ROOT = pathlib.Path(__file__).resolve().parents[2]


def output_of(*words, folder=ROOT):
    return subprocess.run(words, cwd=folder, check=True, stdout=subprocess.PIPE, text=True, timeout=600).stdout


def test_the_flights_job_gives_the_rows_of_its_sql(tmp_path):
    one_task = ("--parallelism", "1")
    in_python = output_of(sys.executable, "examples/python/flights.py", "--data", "examples/data", "--out", tmp_path / "a", *one_task)
    in_sql = output_of(
        os.environ["WEIR_ENGINE"], "sql", "examples/flights.sql", "--DATA", "examples/data", "--OUT", tmp_path / "b", *one_task
    )
    assert in_python.count("\n") > 100
    assert sorted(in_python.splitlines()) == sorted(in_sql.splitlines())


def test_an_interrupt_stops_the_job_and_not_the_program():
    program = """if True:
        import weir
        endless = weir.source("endless", weir.Table({"connector": "datagen", "rows-per-second": 100}, x=int))
        try:
            weir.run(endless.map(lambda row: 1, y=int).sink("shown", weir.Console()))
        except KeyboardInterrupt:
            print(weir.from_rows([{"goes": "on"}]).collect())
    """
    with subprocess.Popen([sys.executable, "-c", program], stdout=subprocess.PIPE, text=True) as process:
        assert "+I[" in process.stdout.readline()
        process.send_signal(signal.SIGINT)
        assert process.stdout.read().endswith("[{'goes': 'on'}]\n")


@long_only
def test_flights_that_the_learner_warns_of_are_late_more_often(tmp_path):
    printed = output_of(sys.executable, "examples/python/late_flights.py", "--data", "examples/data", "--picture", tmp_path / "a.png")
    warned, others = map(float, re.findall(r"([\d.]+) % late", printed))
    assert warned > 1.5 * others
    assert (tmp_path / "a.png").read_bytes().startswith(b"\x89PNG")


def test_a_program_ends_although_it_has_not_taken_all_rows():
    program = """if True:
        import weir
        rows = weir.source("endless", weir.Table({"connector": "datagen", "rows-per-second": 10**8}, x=int)).rows()
        print(list(next(rows)))
    """
    assert output_of(sys.executable, "-c", program) == "['x']\n"
