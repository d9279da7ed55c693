// Users' programs link this layer, and must not pay for SQL. So the commands here know scripts only through these functions, which the
// binary `weir` takes from runtime/shell.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/node/script_bundle.hpp>

namespace weir::api {
struct SubmitRequest;
}

namespace weir::cli {

/// One job of a script, and what its SETs say about how it is to run.
struct PackedJob {
  ScriptBundle bundle;
  std::optional<std::uint32_t> parallelism = {};
  std::optional<std::uint32_t> checkpoint_interval_ms = {};
  std::optional<std::string> savepoint = {};
};

/// What is wrong with a script, as lines that begin with their places. They are printed as they are.
class ScriptRefused final : public Failure {
 public:
  using Failure::Failure;
};

struct ScriptSupport {
  /// `weir sql`, whose word is argv[0]. Returns the exit status.
  std::function<int(int argc, char** argv)> run;
  /// Reads a script without planning it. A file of Python is run with the options, or without any only to learn which it takes. Throws
  /// Failure.
  std::function<ScriptBundle(const std::filesystem::path& file, const std::optional<std::map<std::string, std::string>>& options)> read;
  /// Plans it with these options and prints its notices. Its jobs, at least one, run in this order. Throws ScriptRefused and Failure.
  std::function<std::vector<PackedJob>(const ScriptBundle& script, const std::map<std::string, std::string>& options)> pack;
  ScriptLoader load;
  /// Prints what becomes of the state in the request's savepoint. Throws ScriptRefused if that wants more than is `accepted`.
  std::function<void(const ScriptBundle& job, const api::SubmitRequest& request, const std::vector<std::string>& accepted)> check_savepoint;
  /// The same for the notes of an upgrade's dry run, without printing them.
  std::function<void(const std::vector<std::string>& notes, const std::vector<std::string>& accepted)> check_upgrade;
  /// The output of `weir connectors [NAME]`, without and with --json. They throw Misuse for an unknown name.
  std::function<std::string(const std::string& name)> connectors_text;
  std::function<std::string(const std::string& name)> connectors_json;
};

inline bool is_script(const std::filesystem::path& file) { return file.extension() == ".sql" || file.extension() == ".py"; }

}  // namespace weir::cli
