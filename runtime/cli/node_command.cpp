// `weir node`: the daemon of a node, configured by whatever node/node_options.hpp lists.
#include <weir/cli/invocation.hpp>

#include <cstdlib>
#include <fstream>
#include <iostream>
#include <memory>

#include <unistd.h>

#include <CLI/CLI.hpp>

#include <weir/base/text.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/text_table.hpp>
#include <weir/node/bundle.hpp>
#include <weir/node/node_options.hpp>
#include <weir/node/openapi.hpp>

namespace weir::cli {
namespace {

struct NodeLine {
  std::filesystem::path file;
  std::map<std::string, std::vector<std::string>> given;  // by setting
  bool print = false;
  bool print_api = false;
  bool check = false;
  bool checks_bundles = false;
};

std::optional<std::string> variable(const std::string& name) {
  const char* value = std::getenv(name.c_str());
  return value == nullptr ? std::nullopt : std::optional<std::string>(value);
}

std::vector<std::string> all_variables() {
  std::vector<std::string> names;
  for (char** one = environ; *one != nullptr; ++one) {
    const std::string_view text(*one);
    names.emplace_back(text.substr(0, text.find('=')));
  }
  return names;
}

NodeOptions read(const NodeLine& line) {
  NodeSources sources;
  sources.file = line.file;
  sources.environment = variable;
  for (const auto& [key, values] : line.given) {
    if (!values.empty()) sources.options[key] = joined(values, ",");
  }
  auto options = read_node_options(sources);
  if (!options) throw Misuse(options.error().message);
  return std::move(*options);
}

/// Only reads, since the node of the earlier release is still running. Returns the exit status.
int list_bundles_to_rebuild(const std::filesystem::path& data) {
  TextTable table({{"JOB"}, {"BUILT FOR"}, {"BUNDLE"}});
  std::error_code error;
  for (const auto& file : std::filesystem::directory_iterator(data / "bundles", error)) {
    if (file.path().extension() != ".so") continue;
    if (!std::ifstream(file.path())) throw Misuse("cannot read " + file.path().string() + "; run this command as the node's user");
    const auto mark = read_bundle_mark(file.path());
    if (mark && !check_bundle_mark(*mark, own_bundle_mark(mark->job))) table.add({mark->job, mark->version, file.path().stem().string()});
  }
  if (error) throw Misuse("cannot read the bundles in " + data.string() + ": " + error.message() + "; pass the node's --config or --data");
  if (table.empty()) {
    std::cout << "Weir " << kVersion << " can run all bundles of this node.\n";
    return kDone;
  }
  std::cout << "Weir " << kVersion << " cannot run the C++ code of these bundles. Rebuild them before you restart this node,\n"
            << "and deploy them with 'weir upgrade' before you restart the last one.\n\n"
            << table.text();
  return kFailed;
}

void run(Invocation& invocation, const NodeLine& line, const NodeProgram& node) {
  for (const std::string& told : unknown_variables(all_variables())) std::cerr << "weir: warning: " << printable(told) << '\n';
  if (line.print_api) {
    std::cout << openapi_description() << '\n';
    return;
  }
  const NodeOptions options = read(line);
  if (line.print) {
    std::cout << to_toml(options);
    return;
  }
  if (line.checks_bundles) {
    invocation.status = list_bundles_to_rebuild(options.data);
    return;
  }
  if (auto checked = check_node_options(options); !checked) throw Misuse(checked.error().message);
  if (line.check) return;
  invocation.status = node(options, std::filesystem::read_symlink("/proc/self/exe").string());
}

/// "HOST:PORT [127.0.0.1:7070]".
std::string takes(const NodeSetting& setting) {
  const std::string fallback = setting.print(NodeOptions());
  return setting.takes + (fallback.empty() ? "" : " [" + fallback + "]");
}

}  // namespace

void add_node_command(CLI::App& app, Invocation& invocation, const NodeProgram& node) {
  const auto line = std::make_shared<NodeLine>();  // owned by the command
  CLI::App* command = app.add_subcommand("node", "Run a node: start a new cluster, or join one with --join");
  command->footer(
      "Every setting is also an environment variable (WEIR_NODE_TLS_KEY for --tls-key) and a key of the --config file.\n"
      "TIME is 250ms, 10s, 5min, 2h or 7d; BYTES is 512, 64KiB, 16MiB or 1GiB.");
  command->add_option("--config", line->file, "TOML file with settings; WEIR_NODE_CONFIG")->option_text("FILE")->envname("WEIR_NODE_CONFIG");
  command->add_flag("--print-config", line->print, "print all settings as TOML, with defaults and units, and exit");
  command->add_flag("--print-api", line->print_api, "print the OpenAPI description of the HTTP API, and exit");
  command->add_flag("--check-config", line->check, "check settings, certificates and token, and exit");
  command->add_flag("--check-bundles", line->checks_bundles, "list the node's bundles that must be rebuilt for this release, and exit");
  for (const NodeSetting& setting : node_settings()) {
    CLI::Option* option = command->add_option(setting.option(), line->given[setting.key], setting.help)->option_text(takes(setting))->group("Settings");
    option->expected(1)->multi_option_policy(setting.kind == NodeSetting::Kind::List ? CLI::MultiOptionPolicy::TakeAll : CLI::MultiOptionPolicy::Throw);
  }
  command->callback([line, &invocation, node] { run(invocation, *line, node); });
}

}  // namespace weir::cli
