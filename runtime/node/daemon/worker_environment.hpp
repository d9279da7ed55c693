// The environment of a worker process: that of its daemon, its own variables, and the socket guard.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace weir {

/// The file need not exist.
std::filesystem::path socket_guard_file();

/// Returns NAME=VALUE entries. `socket_guard` is a descriptor of that file which outlives the worker, or -1.
std::vector<std::string> worker_environment(const std::map<std::string, std::string>& variables, int socket_guard);

}  // namespace weir
