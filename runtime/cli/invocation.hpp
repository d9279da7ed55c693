// What the subcommands of `weir` share: which node they talk to, in which form they print, and what the process ends with. A
// subcommand adds itself to the command line and, when it is the one that was chosen, does its work while the line is parsed. It
// throws what ends it; command_line.cpp has the one place that catches.
#pragma once

#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/cli/script_support.hpp>
#include <weir/node/exit_status.hpp>
#include <weir/node/node_options.hpp>

namespace CLI {
class App;
}

namespace weir::cli {

/// The command line makes no sense, or a file that it names.
class Misuse final : public Failure {
 public:
  using Failure::Failure;
};

/// No node answers, or the one that does has nobody to ask now: to be tried again.
class Unreachable final : public Failure {
 public:
  using Failure::Failure;
};

struct Connection {
  std::string node = "127.0.0.1:7071";  // HOST:PORT, or several with commas, of which any will do
  std::filesystem::path token_file;
  std::filesystem::path ca;             // with it the node is spoken to by TLS
};

struct Invocation {
  Connection connection;
  bool json = false;
  int status = kDone;
  ScriptSupport scripts = {};

  Output output() const { return json ? Output::Json : Output::Text; }
};

/// What runs a node until it is told to end, and returns the exit status; `program` is this binary's file, which workers run too.
using NodeProgram = std::function<int(const NodeOptions& options, const std::string& program)>;

/// --node, --token-file, --ca and --json.
void add_connection_options(CLI::App& command, Invocation& invocation);

/// Adds a command about one job, with the argument JOB and the connection options.
CLI::App* add_job_command(CLI::App& app, Invocation& invocation, const std::string& name, const std::string& help, std::string& job);

/// The names of the commands under a command, except the hidden ones.
std::vector<std::string> command_names(const CLI::App& command);
/// The long names of a command's options, with their dashes.
std::vector<std::string> option_names(const CLI::App& command);

void print_json(const std::string& json);

/// Runs work on what the user has typed or named, and throws its Failure as a Misuse.
template <class Work>
auto or_misuse(const Work& work) {
  try {
    return work();
  } catch (const Unreachable&) {
    throw;
  } catch (const ScriptRefused&) {
    throw;
  } catch (const Failure& failure) {
    throw Misuse(failure.what());
  }
}

/// Adds an option that takes one value each time that it occurs.
void add_repeatable_option(CLI::App& command, const std::string& name, std::vector<std::string>& values, const std::string& value_name,
                           const std::string& help);

void add_worker_command(CLI::App& app, Invocation& invocation);
void add_node_command(CLI::App& app, Invocation& invocation, const NodeProgram& node);
void add_submit_command(CLI::App& app, Invocation& invocation);
void add_job_commands(CLI::App& app, Invocation& invocation);      // jobs, job, cancel, stop, savepoint, checkpoints, logs, forget
void add_change_commands(CLI::App& app, Invocation& invocation);   // rescale, move, upgrade, set, pause and others
void add_node_list_command(CLI::App& app, Invocation& invocation);  // nodes, drain, log
void add_tap_command(CLI::App& app, Invocation& invocation);
void add_top_command(CLI::App& app, Invocation& invocation);
void add_query_command(CLI::App& app, Invocation& invocation);
void add_state_command(CLI::App& app, Invocation& invocation);
void add_cert_command(CLI::App& app, Invocation& invocation);
void add_restore_command(CLI::App& app, Invocation& invocation);
void add_recover_command(CLI::App& app);
void add_version_command(CLI::App& app, Invocation& invocation);
void add_completion_command(CLI::App& app, Invocation& invocation);

/// This program's version, in one line.
std::string own_version();

/// Runs the binary `weir` and returns its exit status.
int run_weir(int argc, char** argv, const NodeProgram& node, const ScriptSupport& scripts);

}  // namespace weir::cli
