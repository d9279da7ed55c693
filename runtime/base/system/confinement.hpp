// Confines the process that plans or runs a developer's SQL. Options are not the only way to name a file: directories contain symbolic
// links, schemas have imports, rows name model files, and client libraries look for credentials. The kernel therefore enforces the limits,
// with Landlock. The checks that planning makes serve only to give early and clear errors.
//
// This protects against SQL, not against native code, because one thread of the process remains unrestricted.
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>

struct sockaddr;

namespace weir {

/// The job option that names the developer who owns a job. The jobs of administrators lack it.
inline constexpr const char* kOwnerOption = "weir-owner";

/// In a confined process, this variable has the original value of HOME.
inline constexpr const char* kNodeHomeVariable = "WEIR_NODE_HOME";

enum class FileAccess : std::uint8_t { Read, Write };

/// A value.
struct Confinement {
  std::string owner;
  std::vector<std::filesystem::path> writable = {};
  std::vector<std::filesystem::path> read_only = {};
  std::filesystem::path scratch = {};  // for the state backend; SQL must not name it

  /// Checks a path that SQL or a request names. The Error does not reveal whether it exists, or where its links lead.
  Result<void> check(const std::filesystem::path& path, FileAccess access) const;
};

/// Whether the path is the directory or lies below it, after symbolic links are resolved.
bool is_within_directory(const std::filesystem::path& path, const std::filesystem::path& directory);

/// Whether the address is one at which clouds serve a machine's credentials: link-local addresses and a few others.
bool is_instance_metadata(const sockaddr& address);

/// Removes credentials from the environment, and runs `work` on a thread that can open only the confinement's directories and the system's
/// libraries, time zones and certificate authorities, and cannot start programs. Threads that it starts inherit these limits. Call it
/// once, before the process has other threads. Throws what `work` throws, and Failure if the kernel lacks Landlock.
void run_confined(const Confinement& limits, const std::function<void()>& work);

/// Returns null unless this process is within run_confined(). Any thread.
const Confinement* confinement();

/// See outside_confinement().
void run_unconfined(const std::function<void()>& work);

/// Runs `work` without the limits and returns its result, for files that Weir itself needs. SQL must have no influence on which files it
/// opens. Calls are serialized, and errno is not passed back. Any thread.
template <class Work>
auto outside_confinement(const Work& work) {
  std::optional<decltype(work())> result;
  run_unconfined([&] { result.emplace(work()); });
  return *std::move(result);
}

/// Like mkostemp(3) followed by unlink(2), also in a confined process. Returns the descriptor, or -1 and sets errno.
int open_unlinked_file(std::string name_template);

}  // namespace weir
