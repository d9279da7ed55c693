// `weir state`. The listing needs the types of SQL, so the layer above supplies it.
#include <weir/cli/invocation.hpp>

#include <iostream>

#include <CLI/CLI.hpp>

namespace weir::cli {

void add_state_command(CLI::App& app, Invocation& invocation) {
  const auto location = std::make_shared<std::string>();  // owned by the command
  CLI::App* command = app.add_subcommand("state", "List the operators, states and sizes in a savepoint");
  command->add_option("SAVEPOINT", *location, "its directory or URL, or the checkpoints of a job that is not running")->required();
  command->add_flag("--json", invocation.json, "print JSON");
  command->callback([location, &invocation] { std::cout << invocation.scripts.list_state(*location, invocation.output()); });
}

}  // namespace weir::cli
