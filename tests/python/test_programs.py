"""Programs as users run them."""

import os
import pathlib
import re
import signal
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]


def output_of(*words):
    return subprocess.run(words, cwd=ROOT, check=True, stdout=subprocess.PIPE, text=True, timeout=120).stdout


def test_the_flights_job_gives_the_rows_of_its_sql(tmp_path):
    one_task = ("--parallelism", "1")
    in_python = output_of(sys.executable, "examples/python/flights.py", "--data", "examples/data", "--out", tmp_path / "a", *one_task)
    in_sql = output_of(
        os.environ["WEIR_ENGINE"], "sql", "examples/flights.sql", "--DATA", "examples/data", "--OUT", tmp_path / "b", *one_task
    )
    assert in_python.count("\n") > 100
    assert sorted(in_python.splitlines()) == sorted(in_sql.splitlines())


def test_the_first_pipeline_of_the_manual_runs(tmp_path):
    (tmp_path / "first.py").write_text(re.search(r"```python\n(.*?)```", (ROOT / "runtime/python/README.md").read_text(), re.DOTALL)[1])
    assert "risk" in output_of(sys.executable, tmp_path / "first.py")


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
