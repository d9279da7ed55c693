// The planner reads no file and starts no process itself. It asks a UserCode for the process that has a script's jars or Python files.
#pragma once

#include <map>
#include <memory>
#include <string>
#include <vector>

namespace weir::rows {
class MessageWriter;
class PythonHost;
struct NativeFunction;
struct UserFunction;
}  // namespace weir::rows

namespace weir::sql {

/// Everything that the process of a function is started with. Files are named as in the script. A value type.
struct CodeEnvironment {
  std::string language;                          // "Java" or "Python"
  std::vector<std::string> files = {};           // the class path, or the module search path
  std::vector<std::string> optional_files = {};  // follow `files`, and may be missing, like the jar of a connector that is built in
  // For Python:
  std::vector<std::string> archives = {};  // `path` or `path#directory`; they are extracted into the working directory
  std::string interpreter = {};
  std::string installed_path = {};  // directories that exist on every machine, separated by colons

  friend auto operator<=>(const CodeEnvironment&, const CodeEnvironment&) = default;
};

/// The keys are listed in user_functions.hpp.
using FunctionProperties = std::map<std::string, std::string>;

class UserCode {
 public:
  virtual ~UserCode() = default;
  /// Returns the same host for equal environments. Thread-safe. Throws Failure.
  virtual std::shared_ptr<rows::PythonHost> host(const CodeEnvironment& environment) = 0;
  /// Answers a Describe or Bind request (rows/user_channel.hpp) for a function on one of these hosts. Thread-safe. Throws Failure.
  virtual FunctionProperties properties(const rows::UserFunction& function, const rows::MessageWriter& request) = 0;
  /// Returns a C++ function of these libraries, or without any, one that the job has registered. Thread-safe. Throws Failure.
  virtual std::shared_ptr<const rows::NativeFunction> native(const std::vector<std::string>& libraries, const std::string& name) = 0;
};

}  // namespace weir::sql
