// The jars and Python files of a script, and the processes that run them. A file is read once, when a function first needs it, and each
// process gets a copy. Replacing the file therefore does not affect a running job. The formats are messages (python_message.hpp):
//
//   archive := (path, tree)*                              ScriptBundle::files; the paths are those of the script
//   tree    := (relative path, contents)*                 the file or the directory, under its own name
//   setup   := installed path, (use, path, tree)*         the first request to a process
//   use     := "import" | "extract" | "missing"           for "missing", the reason takes the place of the tree
//
// Thread-safe. The functions throw Failure.
#pragma once

#include <map>
#include <mutex>
#include <string>

#include <weir/graph/stored_code.hpp>
#include <weir/rows/native_function.hpp>
#include <weir/shell/signature_cache.hpp>
#include <weir/sql/user_code.hpp>

namespace weir::shell {

/// The limit for all files of a script. Each process that plans or runs the script holds them in memory.
inline constexpr std::size_t kMostCodeBytes = std::size_t{200} << 20;

class ScriptCode final : public sql::UserCode {
 public:
  /// Reads the files of this machine.
  ScriptCode() = default;
  /// Also reads the code of stored functions.
  explicit ScriptCode(ReadStoredCode stored) : stored_(std::move(stored)) {}
  /// Also has the functions that a C++ job has registered.
  explicit ScriptCode(rows::NativeFunctions registered) : registered_(std::move(registered)) {}
  /// Has only the files of the archive. `signatures` is the directory of a SignatureCache, or empty.
  ScriptCode(const std::string& archive, const std::string& signatures);

  std::shared_ptr<rows::PythonHost> host(const sql::CodeEnvironment& environment) override;
  sql::FunctionProperties properties(const rows::UserFunction& function, const rows::MessageWriter& request) override;
  std::shared_ptr<const rows::NativeFunction> native(const std::vector<std::string>& libraries, const std::string& name) override;
  /// Returns the tree of a file or a directory, and adds it to the archive.
  const std::string& read(const std::string& path);
  /// Empty if no host was needed.
  std::string archive() const;

 private:
  std::string setup_of(const sql::CodeEnvironment& environment);

  mutable std::recursive_mutex mutex_;
  ReadStoredCode stored_;
  rows::NativeFunctions registered_;
  bool reads_files_ = true;
  std::size_t bytes_ = 0;
  std::map<std::string, std::string> trees_;
  std::map<sql::CodeEnvironment, std::shared_ptr<rows::PythonHost>> hosts_;  // shared with the plans
  std::optional<SignatureCache> signatures_;
  /// For the hosts whose answers are cached. Those of Python are not, since they depend on the installed packages.
  std::map<const rows::PythonHost*, std::string> setup_digests_;
};

}  // namespace weir::shell
