"""What travels from a program to the processes that run its functions."""

import json
import os
import pathlib
import pickle
import queue
import random
import shutil
import subprocess
import sys
import threading

import numpy
import pytest

import weir
from weir._shipping import project
from weir._shipping.function_pickler import dumps

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "sql"))
from nodes import ClusterTest  # noqa: E402

TAX = """
import importlib.resources, os, pkgutil, sqlite3, threading, uuid

PERCENT, RATES, PLUGINS, LOCK = 0, {}, [], threading.Lock()
MACHINE, PROCESS = os.environ.get("MACHINE"), uuid.uuid4().hex
SLOW, FAST = object(), object()
MODE, connection = SLOW, None
ALLOWED = {SLOW}

class Limits:
    most = 1

def configure(percent):
    global PERCENT, MODE, connection
    ALLOWED.add(FAST)
    PERCENT, MODE, RATES["de"], Limits.most, connection = percent, FAST, percent, 5, sqlite3.connect(":memory:")

def settings(rates=RATES):
    return [PERCENT, RATES, rates is RATES, Limits.most, MODE is FAST and ALLOWED == {SLOW, FAST}, PLUGINS]

def resources():
    from . import sibling
    return [importlib.resources.files("billing").joinpath("a.txt").read_text(), pkgutil.get_data("billing", "a.txt").decode(), sibling.X]
"""
PROJECT = {
    "billing/__init__.py": "from . import plugin",
    "billing/plugin.py": "from . import tax\ntax.PLUGINS.append('p')",
    "billing/tax.py": TAX,
    "billing/sibling.py": "X = 1",
    "billing/a.txt": "a",
    "late.py": "X = 2",
    "data/b.txt": "b",
    ".named": "c",
    ".env": "PASSWORD=1",
}
SETTINGS = [19, {"de": 19}, True, 5, True, ["p"]]
LOCAL_JOB = """
import json, late
from billing import tax
tax.configure(19)
late.X, process = 3, tax.PROCESS
import weir

def seen(row) -> str:
    import late
    return json.dumps([tax.settings(), late.X, tax.PROCESS != process, weir.project_file("data/b.txt").read_text()])

print(weir.from_rows({"x": [1]}).map(seen).collect(parallelism=1)[0]["seen"])
"""
SUBMITTED_JOB = """
import json, pathlib, weir
from billing import tax
tax.configure(19)
HERE = pathlib.Path(__file__).parent

def seen(row) -> str:
    import late
    files = [(HERE / "data/b.txt").read_text(), open("job/.named").read(), sorted(each.name for each in weir.project_file("").glob(".*"))]
    return json.dumps([tax.settings(), tax.resources(), late.X, tax.MACHINE, files])

rows = weir.source("in", weir.JsonFile("in", x=int).with_options({"source.monitor-interval": "100 ms"}))
weir.main(rows.map(seen).sink("out", weir.JsonFile("out")), files=[".named"])
"""


def write(folder, files):
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text)


def test_functions_see_modules_as_the_program_has_configured_them(tmp_path):
    write(tmp_path, PROJECT | {"job.py": LOCAL_JOB})
    done = subprocess.run([sys.executable, tmp_path / "job.py"], capture_output=True, text=True, timeout=600)
    assert done.returncode == 0, done.stderr
    assert json.loads(done.stdout) == [SETTINGS, 3, True, "b"]
    assert done.stderr.count("functions see") == 1
    assert "the initial value of billing.tax.connection" in done.stderr


def test_a_generated_value_differs_in_each_process_unless_the_program_changes_it(tmp_path):
    config = """
import os
class Meta(type): pass
class Settings(metaclass=Meta):
    limit = 0
    def __init__(self, process): self.process, self.rate = process, 0
    def load(self): self.rate = 19
    @staticmethod
    def factor(): return 0
ITEMS, UNCHANGED = {"process": os.getpid(), "rate": 0}, {"process": os.getpid()}
loaded, edited = Settings(os.getpid()), Settings(os.getpid())
A = B = os.getpid()
"""
    job = """
import config as c, boot, os, weir
c.ITEMS["rate"] = c.edited.rate = c.Settings.limit = 19
c.loaded.load()
c.Settings.factor = staticmethod(lambda: 19)
setattr(c, "B", 19)
def seen(row) -> list[int]:
    assert c.UNCHANGED.get("process") == os.getpid()
    return [c.ITEMS["rate"], c.edited.rate, c.loaded.rate, c.Settings.limit, c.Settings.factor(), c.A, c.B]
print(weir.sql("SELECT 1 AS x").map(seen).collect(parallelism=1)[0]["seen"])
"""
    write(tmp_path, {"config.py": config, "boot.py": "import config\nconfig.A = 19", "job.py": job})
    assert json.loads(subprocess.check_output([sys.executable, tmp_path / "job.py"], timeout=600)) == [19] * 7


class TestSubmittedProject(ClusterTest):
    def test_a_job_runs_without_its_directory(self):
        write(self.folder / "job", PROJECT | {"job.py": SUBMITTED_JOB})
        (self.folder / "in").mkdir()
        self.environment.update(WEIR_PYTHON=sys.executable, MACHINE="node")
        self.start_nodes(1)
        self.environment["MACHINE"] = "laptop"
        self.weir("submit", "job/job.py", "--parallelism", "1")
        shutil.rmtree(self.folder / "job")
        write(self.folder, {"in/a.json": '{"x": 1}\n'})
        self.wait_until(lambda: list(self.folder.glob("out/part-*")), "the row")
        seen = json.loads(next(self.folder.glob("out/part-*")).read_text())["seen"]
        assert json.loads(seen) == [SETTINGS, ["a", "a", 1], 2, "node", ["b", "c", [".named"]]]


@pytest.fixture
def shipped(tmp_path, monkeypatch):
    monkeypatch.setattr(project, "own_modules", dict)  # those of the tests

    def names(*named):
        collected = project.collect(str(tmp_path / "jobs/job.py"), f"'path' = '{tmp_path}/out'", named)
        return {os.path.relpath(file, tmp_path) for file in collected.files}

    return names


def test_secrets_environments_and_the_tables_of_the_job_stay_behind(tmp_path, shipped):
    wanted = {"pyproject.toml", "jobs/a.json", "src/shop/deep/b.py", "src/docs/c"}
    others = ".git/config src/.env tls.key env/pyvenv.cfg env/x.py state/data.mdb out/part-0 docs/a src/a.tmp n/identity n/bundles/a"
    write(tmp_path, dict.fromkeys([*wanted, *others.split()], "") | {".weirignore": "# notes\n/docs/\n*.tmp\n"})
    (tmp_path / "src/loop").symlink_to(tmp_path)
    assert shipped() == wanted
    assert shipped("../*.key", pathlib.Path("../out")) == wanted | {"tls.key", "out/part-0"}
    with pytest.raises(weir.PipelineError, match="matches no file.*typo"):
        shipped("typo")


def test_a_large_file_is_shipped_only_by_name(tmp_path, shipped):
    write(tmp_path, {"jobs/small": "", "jobs/model": ""})
    os.truncate(tmp_path / "jobs/model", 33 << 20)
    with pytest.warns(match="exceeds 32 MiB.*jobs/model"):
        assert shipped() == {"jobs/small"}
    assert shipped("model") == {"jobs/small", "jobs/model"}
    os.truncate(tmp_path / "jobs/model", 201 << 20)
    with pytest.raises(weir.PipelineError, match="200 MiB.*jobs/model"):
        shipped("model")


@pytest.mark.parametrize("make", [random.Random, numpy.random.default_rng, numpy.random.RandomState])
@pytest.mark.parametrize("seed", [None, 0, 42])
@pytest.mark.parametrize("draws", [0, 2000])
def test_only_a_generator_with_a_seed_repeats_its_numbers(make, seed, draws):
    draw = make(seed).random
    for _ in range(draws):
        draw()
    pickled = dumps(draw)
    assert len({pickle.loads(pickled)(), pickle.loads(pickled)(), draw()}) == (3 if seed is None else 1)


def test_a_lock_is_created_anew_and_other_resources_are_named():
    lock, pending = threading.Lock(), queue.Queue()

    def send(row):
        pending.put(row)

    class Sends:
        def __call__(self, row):
            return send(row)

    rows = weir.from_rows({"x": [1]})
    assert rows.map(lambda row: lock.locked(), y=bool).collect(parallelism=1) == [{"x": 1, "y": False}]
    with pytest.raises(weir.PipelineError, match=r"cannot copy the variable 'pending' of \S*send\(\) \(Queue\)"):
        rows.map(Sends, y=bool).collect()


@pytest.mark.parametrize(("seed", "distinct"), [(None, 2), (7, 1)])
def test_a_seed_sequence_repeats_only_with_a_seed(seed, distinct):
    pickled = dumps(numpy.random.SeedSequence(seed))
    assert len({pickle.loads(pickled).entropy for _ in range(2)}) == distinct
