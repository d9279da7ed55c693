// A node plans a submitted or upgraded job several times, each time in a new process. Each of these would start a JVM only to ask for the
// same signatures of functions, so they share the answers in a directory. Entries expire, since type inference is user code that may read
// more than its jar. The node removes the directory when it starts, so an entry never outlives a release, a configuration or a crash.
//
//   file := a message (python_message.hpp) of (key, value)*          its name is the digest of the question
//
// Thread-safe. A file that cannot be read or written is a cache miss.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include <weir/rows/python_message.hpp>
#include <weir/sql/user_code.hpp>

namespace weir::shell {

class SignatureCache {
 public:
  explicit SignatureCache(std::filesystem::path directory) : directory_(std::move(directory)) {}

  std::optional<sql::FunctionProperties> find(const std::string& digest) const;
  /// Also removes the expired entries.
  void store(const std::string& digest, const sql::FunctionProperties& properties) const;

 private:
  std::filesystem::path directory_;
};

/// Reads the rest of a message as (key, value)*. Throws Failure.
sql::FunctionProperties read_function_properties(rows::MessageReader message);

}  // namespace weir::shell
