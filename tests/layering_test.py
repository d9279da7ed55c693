#!/usr/bin/env python3
"""Inclusion goes downwards only, and each third-party library stays in its layer.

CMake makes this a link rule; headers could still reach upwards unseen, since all of them lie in one include
directory. This test reads every #include of the tree.
"""

import functools
import pathlib
import re
import unittest

ROOT = pathlib.Path(__file__).resolve().parent.parent
TOP_LEVEL = {"CMakeLists.txt", "README.md", "LICENSE",
             "runtime", "operators", "connectors", "state", "tests", "examples", "deploy"}

FOLDERS = {
    "base": "runtime/base",
    "record": "runtime/record",
    "encoding": "runtime/encoding",
    "state": "state",
    "consensus": "runtime/consensus",
    "dataflow": "runtime/dataflow",
    "graph": "runtime/graph",
    "coordination": "runtime/coordination",
    "wire": "runtime/wire",
    "actors": "runtime/actors",
    "node": "runtime/node",
    "cli": "runtime/cli",
    "admin": "runtime/admin",
    "embedding": "runtime/embedding",
    "bridge": "runtime/bridge",
    "testing": "runtime/testing",
    "operators": "operators",
    "connectors": "connectors",
    "rows": "operators/rows",
    "tables": "connectors/rows",
    "sql": "runtime/sql",
    "shell": "runtime/shell",
}
# Parts of a layer that lie outside its folder.
OUTER_PARTS = {"runtime/catalog": "shell", "runtime/postgres_server": "shell"}
# The keywords and values in each connector.cmake; see deploy/cmake/WeirConnectors.cmake.
CONNECTORS = {path.parent.name: {keyword: set(values.split()) for keyword, values in re.findall(r"^ +([A-Z_]+) ([^)\n]*)", path.read_text(), re.M)}
              for path in ROOT.glob("connectors/*/connector.cmake")}


def declared(keyword, *connectors):
    return {value for connector in connectors for value in CONNECTORS[connector].get(keyword, ())}


STACK = ["base", "record", "encoding", "state", "dataflow", "graph", "coordination", "wire", "actors", "node", "cli"]
ALLOWED = {layer: set(STACK[: STACK.index(layer) + 1]) for layer in STACK}
for side in ("operators", "connectors"):
    ALLOWED[side] = ALLOWED["graph"] | {side}
ALLOWED["testing"] = ALLOWED["coordination"] | {"operators", "testing"}
# The cluster's log knows nothing of jobs; only what runs a cluster knows the log.
ALLOWED["consensus"] = ALLOWED["state"] | {"consensus"}
for user in ("actors", "node", "cli"):
    ALLOWED[user] = ALLOWED[user] | {"consensus"}
# A node attaches sinks to running jobs; Admin builds pipelines.
ALLOWED["node"] = ALLOWED["node"] | {"operators", "connectors"}
ALLOWED["admin"] = ALLOWED["cli"] | {"operators", "admin"}
# SQL lies on top of all that C++ jobs use, and only the binary and jobs with the bridge have it.
ALLOWED["rows"] = ALLOWED["operators"] | {"rows"}
ALLOWED["tables"] = ALLOWED["rows"] | {"connectors", "tables"}
# A connector knows the layer connectors and its bases. Its SQL sources, the layer NAME_tables, know all that their module is linked with.
for name in CONNECTORS:
    own = {name} | declared("BASE", name)
    used = declared("SQL_USES", name)
    linked = own | used | declared("BASE", *used)
    FOLDERS |= {name: f"connectors/{name}", f"{name}_tables": f"connectors/{name}/sql"}
    ALLOWED[name] = ALLOWED["connectors"] | own
    ALLOWED[f"{name}_tables"] = ALLOWED["tables"] | linked | {f"{other}_tables" for other in linked}
ALLOWED["sql"] = ALLOWED["tables"] | {"sql", "testing"}  # a query over views runs in one thread
ALLOWED["shell"] = ALLOWED["cli"] | ALLOWED["sql"] | {"shell"}
ALLOWED["bridge"] = ALLOWED["shell"] | {"bridge"}
ALLOWED["embedding"] = ALLOWED["admin"] | {"embedding", "weir.hpp"}

# These parts of the layer connectors include only the parts before them.
FORMAT_PARTS = ["text", "notation", "scan", "json", "formats"]

# The one header that gathers what a pipeline author includes.
PRIVATE_HEADER = r"connectors/(\w+/|lake/.*_)library\.hpp"  # not installed
UMBRELLA = "operators/weir.hpp"

# Header prefix -> layers whose sources may include it. Layers in HEADERS_TOO may do so in headers as well.
THIRD_PARTY = {
    "caf/": {"actors", "embedding"},
    "lmdb.h": {"state"},
    "raft.h": {"consensus"},
    "capnp/": {"record", "state", "wire", "consensus"},
    "kj/": {"record", "state", "wire", "consensus"},
    "CLI/": {"node", "cli"},
    "nlohmann/": {"connectors", "operators", "node", "cli"},
    "openssl/": {"actors", "connectors", "node", "rows", "shell"},
    "toml++/": {"node"},
    "httplib.h": {"node", "cli"},
    "dragonbox/": {"base"},
    "simdjson.h": {"encoding"},
    "isa-l/": {"base"},
    "xxhash.h": {"base"},
    "cctz/": {"encoding"},
    "pcre2.h": {"rows"},
    "snappy.h": {"connectors"},
    "zlib.h": {"connectors"},
    "zstd": {"connectors"},
}
HEADERS_TOO = {"caf/": {"actors", "embedding"}, "raft.h": {"consensus"}, "openssl/": {"node"}}
for name in CONNECTORS:
    for prefix in declared("INCLUDES", name):
        THIRD_PARTY.setdefault(prefix, set()).update({name, f"{name}_tables"})

# Only programs that ask for the admin actor see CAF: by this header, as these do.
ACTOR_HEADER = "weir/admin/administered_job.hpp"
ACTOR_PROGRAMS = ("examples/admin/", "examples/embedding/", "tests/embedding/", "tests/bench/embedding/", "tests/e2e/admin_actor_test.cpp")

INCLUDE = re.compile(r'^\s*#\s*include\s*([<"])([^>"]+)[>"]', re.MULTILINE)


@functools.cache
def layer_of(path):
    """The layer of the innermost folder that has the file."""
    holding = [layer for layer, folder in FOLDERS.items() if path.startswith(folder + "/")]
    return max(holding, key=lambda layer: len(FOLDERS[layer]), default=OUTER_PARTS.get(path.rpartition("/")[0]))


def violations(path, text):
    """What is wrong with the includes of one file; path is relative to the project's root."""
    layer = layer_of(path)
    is_header = path.endswith(".hpp")
    for quote, included in INCLUDE.findall(text):
        if included.startswith("weir/") and layer and path != UMBRELLA:
            target = included.split("/")[1]
            if included.count("/") > 2:
                yield f"{path}: <{included}> is not there once Weir is installed; include <weir/LAYER/FILE.hpp>, without the part"
            elif target not in ALLOWED[layer]:
                yield f"{path}: layer {layer} must not include <{included}>"
        elif layer and quote == '"' and ".." in included:
            yield f'{path}: include "{included}" as <weir/...>'
        elif quote == '"' and included.endswith(".capnp.h") and is_header:
            yield f'{path}: "{included}" belongs in a .cpp'
        for prefix, layers in THIRD_PARTY.items():
            if not included.startswith(prefix):
                continue
            if prefix == "caf/" and path.startswith(ACTOR_PROGRAMS):
                continue
            if path.startswith("tests/"):
                # Tests of the actors may drive CAF's own test scheduler; a benchmark compares with CAF itself.
                if prefix == "caf/" and "actors" not in path.split("/") and not path.startswith("tests/bench/cluster/"):
                    yield f"{path}: only runtime/actors and its tests include <{included}>"
            elif layer not in layers:
                homes = ", ".join(sorted(FOLDERS[home] for home in layers))
                yield f"{path}: only {homes} may include <{included}>"
            elif is_header and layer not in HEADERS_TOO.get(prefix, set()) and not re.fullmatch(PRIVATE_HEADER, path):
                yield f"{path}: <{included}> belongs in a .cpp"


@functools.cache
def sources():
    folders = ("runtime", "state", "operators", "connectors", "examples", "tests")
    return [(path.relative_to(ROOT).as_posix(), path.read_text(encoding="utf-8"))
            for folder in folders for path in sorted((ROOT / folder).rglob("*.[ch]pp"))]


def reached(header):
    """All that a header, named as users include it, includes directly or through other headers of Weir."""
    includes = {"weir/weir.hpp" if path == UMBRELLA else f"weir/{layer_of(path)}/{pathlib.PurePath(path).name}":
                [included for _, included in INCLUDE.findall(text)]
                for path, text in sources() if path.endswith(".hpp") and layer_of(path)}
    found, due = set(), list(includes[header])
    while due:
        one = due.pop()
        if one not in found:
            found.add(one)
            due += includes.get(one, [])
    return found


class Tree(unittest.TestCase):
    def test_only_the_header_of_the_admin_actor_shows_caf_to_users(self):
        for header in ("weir/weir.hpp", "weir/admin/admin.hpp"):
            self.assertEqual([], sorted(one for one in reached(header) if one.startswith("caf/")), header)
        self.assertIn("caf/typed_actor.hpp", reached(ACTOR_HEADER))

    def test_includes_go_downwards_only(self):
        found = [problem for path, text in sources() for problem in violations(path, text)]
        self.assertEqual([], found, "\n" + "\n".join(found))

    def test_the_parts_that_read_and_write_rows_form_no_cycle(self):
        rank = {path: FORMAT_PARTS.index(part) for path, _ in sources() for part in FORMAT_PARTS
                if pathlib.PurePath(path).parent.as_posix() == f"connectors/{part}"}
        headers = {f"weir/connectors/{pathlib.PurePath(path).name}": rank[path] for path in rank}
        upwards = [f"{path}: <{included}>" for path, text in sources() if path in rank
                   for _, included in INCLUDE.findall(text) if headers.get(included, 0) > rank[path]]
        self.assertEqual([], upwards)

    def test_every_source_of_the_runtime_lies_in_a_layer(self):
        strays = [path for path, _ in sources()
                  if path.startswith(("runtime/", "state/", "operators/", "connectors/")) and not layer_of(path)]
        self.assertEqual([], strays)

    def test_no_code_outside_its_folder_names_a_message_queue(self):
        """Adding such a connector must not need an entry in any central list. Comments and documents may mention it."""
        queues = [name for name in CONNECTORS if "queues" in declared("BASE", name)]
        self.assertIn("rabbitmq", queues)
        files = [ROOT / "CMakeLists.txt", ROOT / "tests/CMakeLists.txt", *ROOT.glob("deploy/*"), *ROOT.glob("deploy/cmake/*")]
        files += [path for folder in ("runtime", "state", "operators", "connectors") for path in (ROOT / folder).rglob("*")]
        found = []
        for path in files:
            if path.is_file() and path.suffix in ("", ".cpp", ".hpp", ".py", ".js", ".cmake", ".in", ".txt"):
                code = re.sub(r'""".*?"""|(?:^|\s)(?://|# )[^\n]*', "", path.read_text(encoding="utf-8"), flags=re.S).lower()
                found += [f"{path} names {name}" for name in queues
                          if name in code and re.search(rf"(?<![a-z]){name}(?![a-z])|lib{name}", code) and ROOT / "connectors" / name not in path.parents]
        self.assertEqual([], found)

    def test_the_top_level_holds_nothing_else(self):
        present = {path.name for path in ROOT.iterdir()
                   if not path.name.startswith((".", "build"))}
        self.assertEqual(set(), present - TOP_LEVEL)


class Rule(unittest.TestCase):
    def refused(self, path, text):
        self.assertEqual(1, len(list(violations(path, text))), f"{path}: {text}")

    def accepted(self, path, text):
        self.assertEqual([], list(violations(path, text)))

    def test_a_lower_layer_may_be_included(self):
        self.accepted("runtime/dataflow/task.cpp", "#include <weir/state/table.hpp>")
        self.accepted("operators/window/sliding.hpp", "#include <weir/graph/job_graph.hpp>")

    def test_an_upper_layer_is_refused(self):
        self.refused("runtime/base/time.hpp", "#include <weir/record/schema.hpp>")
        self.refused("state/table.cpp", "  #  include <weir/dataflow/batch.hpp>")
        self.refused("operators/map.hpp", "#include <weir/node/engine.hpp>")

    def test_the_log_of_a_cluster_knows_no_jobs(self):
        self.accepted("runtime/actors/coordinator.cpp", "#include <weir/consensus/replicated_log.hpp>")
        self.refused("runtime/coordination/placement.cpp", "#include <weir/consensus/replicated_log.hpp>")
        self.refused("runtime/consensus/raft_server.cpp", "#include <weir/graph/plan.hpp>")
        self.refused("runtime/node/engine.cpp", "#include <raft.h>")

    def test_operators_and_connectors_do_not_know_each_other(self):
        self.refused("operators/map.hpp", "#include <weir/connectors/csv.hpp>")
        self.refused("connectors/csv.cpp", "#include <weir/operators/map.hpp>")

    def test_a_connector_knows_no_other(self):
        self.accepted("connectors/kafka/kafka.hpp", "#include <weir/connectors/format.hpp>")
        self.refused("connectors/format.hpp", "#include <weir/kafka/kafka.hpp>")
        self.refused("connectors/format.cpp", "#include <librdkafka/rdkafka.h>")
        self.refused("connectors/kafka/kafka.hpp", "#include <librdkafka/rdkafka.h>")
        self.accepted("connectors/kafka/library.hpp", "#include <librdkafka/rdkafka.h>")
        self.refused("connectors/format.hpp", "#include <weir/connectors/kafka/kafka.hpp>")

    def test_only_the_umbrella_header_reaches_everything(self):
        self.accepted(UMBRELLA, "#include <weir/connectors/csv.hpp>")
        self.refused("operators/pipeline.hpp", "#include <weir/weir.hpp>")

    def test_caf_stays_with_the_actors(self):
        self.accepted("runtime/actors/task_actor.hpp", "#include <caf/actor.hpp>")
        self.refused("runtime/node/engine.cpp", "#include <caf/actor_system.hpp>")
        self.refused("examples/word_count.cpp", "#include <caf/actor.hpp>")
        self.accepted("examples/admin/steering.cpp", "#include <caf/all.hpp>")
        self.refused("runtime/admin/admin.hpp", "#include <caf/actor.hpp>")
        self.refused("tests/sim/pipeline.cpp", "#include <caf/actor.hpp>")
        self.accepted("tests/unit/actors/task_actor_test.cpp", "#include <caf/actor.hpp>")

    def test_third_party_headers_stay_out_of_our_headers(self):
        self.accepted("state/checkpoint_store.cpp", "#include <lmdb.h>")
        self.refused("state/checkpoint_store.hpp", "#include <lmdb.h>")
        self.refused("runtime/record/columns.hpp", '#include "columns.capnp.h"')
        self.refused("runtime/dataflow/batch.cpp", "#include <capnp/message.h>")

    def test_paths_through_the_parent_folder_are_refused(self):
        self.refused("state/table.cpp", '#include "../runtime/dataflow/batch.hpp"')


if __name__ == "__main__":
    unittest.main()
