// A job that is written in Python is a script and what ScriptBundle::python has, in the parts of a message (python_message.hpp):
//
//   python := code, (name, help, value, required)*     the pickled functions, or nothing; and the options that the file has asked for
//
// Functions throw Failure.
#pragma once

#include <filesystem>
#include <map>
#include <optional>

#include <weir/graph/options.hpp>
#include <weir/node/script_bundle.hpp>
#include <weir/rows/python_channel.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::shell {

/// The time zone of a job in Python, unless its script sets another.
inline constexpr const char* kPythonTimeZone = "UTC";

/// Runs the file up to its weir.main(). Without options, only to learn which it takes.
ScriptBundle read_python_job(const std::filesystem::path& file, const std::optional<std::map<std::string, std::string>>& options);

/// A value; copies share their processes.
class PythonJob {
 public:
  /// Of a script in SQL it has nothing. Tables are served by `program`, or without one by the processes of the functions.
  explicit PythonJob(const std::string& python, const std::shared_ptr<rows::PythonHost>& program = {});

  const rows::TableConnectors& connectors() const { return connectors_; }
  /// The file has run with the options' values, so others are refused.
  void declare(const Options& options) const;
  /// Starts a process, which refuses code that does not fit its Python.
  void check() const;

 private:
  struct Asked {
    std::string name;
    std::string help;
    std::string value;
    bool required = false;
  };

  std::vector<Asked> asked_;
  std::shared_ptr<rows::PythonHost> pool_;  // null without code
  rows::TableConnectors connectors_;
};

}  // namespace weir::shell
