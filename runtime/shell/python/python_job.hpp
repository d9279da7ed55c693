// A Python job is a SQL script plus ScriptBundle::python, which is encoded as the parts of a message (python_message.hpp):
//
//   python := code, (name, help, value, required)*     the pickled functions (may be empty), and the options that the file declares
//
// The functions throw Failure.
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

/// Runs the file up to its call of weir.main(). Without `options`, it runs only to find out which options it declares.
ScriptBundle read_python_job(const std::filesystem::path& file, const std::optional<std::map<std::string, std::string>>& options);

/// A value type. Copies share their Python processes.
class PythonJob {
 public:
  /// `python` is empty for a SQL script. Python tables are served by `program`, or without one by the processes that run the functions.
  explicit PythonJob(const std::string& python, const std::shared_ptr<rows::PythonHost>& program = {});

  const rows::TableConnectors& connectors() const { return connectors_; }
  /// Declares the job's options. The file has already run with their values, so different values are rejected.
  void declare(const Options& options) const;
  /// Starts a process to verify that the pickled code is compatible with the installed Python.
  void check() const;

  /// The main file of the program that runs the job on this machine. Empty in a notebook.
  const std::string& main_file() const { return main_file_; }
  void set_main_file(std::string file) { main_file_ = std::move(file); }

 private:
  struct Asked {
    std::string name;
    std::string help;
    std::string value;
    bool required = false;
  };

  std::string main_file_;
  std::vector<Asked> asked_;
  std::shared_ptr<rows::PythonHost> pool_;  // null without code
  rows::TableConnectors connectors_;
};

}  // namespace weir::shell
