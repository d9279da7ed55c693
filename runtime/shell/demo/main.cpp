// The program `sql_demo`, which runs a script that has one job. `deploy/demo --sql` uses it because it compiles in about half the time of
// the binary `weir`: it has no cluster, no dashboard and no connectors to servers.
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>

#include <weir/graph/program.hpp>
#include <weir/sql/script.hpp>

namespace {

weir::JobGraph plan(const weir::Options& options) {
  const std::string path = options.get("script", {.help = "the SQL file to run"});
  std::ifstream file(path);
  if (!file) throw weir::Failure("cannot read the script " + path);
  const weir::sql::Script script{.name = path, .text = {std::istreambuf_iterator<char>(file), {}}};
  const auto placeholder = [&](const std::string& name) {
    return options.get(name, {.help = "the value of ${" + name + "} in the script"});
  };
  const weir::sql::PlannedScript planned = weir::sql::plan_script(script, placeholder, weir::rows::builtin_connectors());
  if (planned.jobs().size() != 1) throw weir::Failure("the script must have exactly one job; run other scripts with 'weir sql'");
  weir::JobGraph graph = planned.jobs().front()->planned.graph;
  graph.name = std::filesystem::path(path).stem().string();
  return graph;
}

}  // namespace

int main(int argc, char** argv) { return weir::run_program(argc, argv, {"sql_demo", "Run a SQL script that has one job.", plan}); }
