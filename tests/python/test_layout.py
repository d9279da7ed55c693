"""The package has no import cycles, and the module names that are stored or that the engine uses keep working."""

import ast
import collections
import graphlib
import importlib
import pickle
from pathlib import Path

import pytest

import weir
from weir._aliases import ALIASES

PACKAGE = Path(weir.__file__).parent


def imported_names(node):
    """Includes the imports within functions, but not those that only a type checker sees."""
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom):
        assert not node.level, "use absolute imports"
        yield from (f"{node.module}.{alias.name}" for alias in node.names)
    is_for_types = isinstance(node, ast.If) and ast.unparse(node.test) == "TYPE_CHECKING"
    for child in node.orelse if is_for_types else ast.iter_child_nodes(node):
        yield from imported_names(child)


def check_acyclic(sources):
    """Takes the source of each module by name. An import connects the modules or subpackages at which the two names diverge."""
    graph = collections.defaultdict(set)
    for module, source in sources.items():
        for name in imported_names(ast.parse(source)):
            target = name if name in sources else name.rpartition(".")[0]
            for depth in 2, 3:
                importer, imported = (".".join(each.split(".")[:depth]) for each in (module, target))
                if importer != imported:
                    graph[importer].add(imported)
                    break
    graphlib.TopologicalSorter(graph).prepare()


def test_neither_modules_nor_subpackages_import_each_other_in_a_cycle():
    files = {".".join(file.relative_to(PACKAGE.parent).with_suffix("").parts): file for file in PACKAGE.rglob("*.py")}
    check_acyclic({name.removesuffix(".__init__"): file.read_text() for name, file in files.items()})


@pytest.mark.parametrize(
    "sources",
    [
        {"weir.p.a": "from weir.p import b", "weir.p.b": "def f():\n from weir.p.a import x"},
        {"weir.p.a": "import weir.q.a", "weir.q.a": "", "weir.q.b": "import weir.p.b", "weir.p.b": ""},
        {"weir": "from weir.a import x", "weir.a": "from weir import x"},
    ],
)
def test_a_cycle_is_found(sources):
    with pytest.raises(graphlib.CycleError):
        check_acyclic(sources)


@pytest.mark.parametrize("alias", ALIASES)
def test_an_alias_is_the_same_module(alias):
    assert importlib.import_module(alias) is importlib.import_module(ALIASES[alias])


def unpickled(path):
    module, _, name = path.rpartition(".")
    return pickle.loads(f"cweir.{module}\n{name}\n.".encode())


@pytest.mark.parametrize(
    "path",
    [
        "_bundle._cached",
        "_script.Function",
        "_script.Definition",
        "_logging.LoggerSetup",
        "_logging.HandlerSetup",
        "_logging._appending_to",
        "_logging._copy_of_handler",
        "_window_functions.Fold",
        "_window_functions.TimeWindowRows",
        "_window_functions.CountWindowRows",
        "_event_time.LostTime",
        "_joins.Join",
        "_joins.lookup",
        "_projection.Projection",
        "_sql_text._with_hidden_time",
        "stream.Step",
    ],
)
def test_the_names_in_jobs_of_earlier_releases_resolve(path):
    assert callable(unpickled(path))


@pytest.mark.parametrize(
    "path",
    [
        "_rows._row",
        "_udf.flink_values.named_row",
        "_udf.flink_values.ListView",
        "_udf.flink_values.MapView",
        "_servers.shared_attributes._current_function",
    ],
)
def test_the_names_in_stored_state_do_not_change(path):
    found = unpickled(path)
    assert f"{found.__module__}.{found.__name__}" == f"weir.{path}"
