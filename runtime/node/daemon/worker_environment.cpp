#include <weir/node/worker_environment.hpp>

#include <cstdlib>

#include <unistd.h>

#include <weir/base/installation.hpp>

namespace weir {
namespace {

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
constexpr bool kCanPreload = false;  // a sanitizer must be the first library
#else
constexpr bool kCanPreload = true;
#endif

/// LD_PRELOAD cannot quote its separators.
std::string preloadable_path(int socket_guard) {
  std::string path = socket_guard_file().string();
  if (path.find_first_of(" :") == std::string::npos) return path;
  return "/proc/" + std::to_string(::getpid()) + "/fd/" + std::to_string(socket_guard);
}

}  // namespace

std::filesystem::path socket_guard_file() { return module_path("socket_guard.so"); }

std::vector<std::string> worker_environment(const std::map<std::string, std::string>& variables, int socket_guard) {
  std::vector<std::string> entries;
  for (char** entry = environ; *entry != nullptr; ++entry) entries.emplace_back(*entry);
  const auto set = [&](const std::string& name, const std::string& value) {
    std::erase_if(entries, [&](const std::string& entry) { return entry.starts_with(name + "="); });
    entries.push_back(name + "=" + value);
  };
  for (const auto& [name, value] : variables) set(name, value);
  if (kCanPreload && socket_guard >= 0) {
    const char* const others = std::getenv("LD_PRELOAD");  // they come first, because the guard calls glibc directly
    set("LD_PRELOAD", (others != nullptr ? others + std::string(":") : "") + preloadable_path(socket_guard));
  }
  return entries;
}

}  // namespace weir
