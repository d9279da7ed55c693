#include <weir/base/installation.hpp>

#include <cstdlib>
#include <fstream>

#include <weir/base/result.hpp>
#include <weir/base/version.hpp>

namespace weir {
namespace {

std::filesystem::path installation_prefix() {
  const char* named = &weir_is_command != nullptr ? nullptr : std::getenv("WEIR_PREFIX");
  if (named == nullptr && &weir_installed_prefix != nullptr) named = weir_installed_prefix;
  std::error_code ignored;
  if (named == nullptr) return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path();
  std::string version;
  std::ifstream(std::filesystem::path(named) / "lib/weir/version") >> version;
  if (version == kVersion) return named;
  throw PermanentFailure(std::string("this program needs the files of Weir ") + kVersion + ", but " + named + " has " +
                         (version.empty() ? "none" : "those of " + version) + "; rebuild the program, or set WEIR_PREFIX to that release");
}

}  // namespace

std::filesystem::path module_path(std::string_view name) { return installation_prefix() / "lib/weir" / name; }

/// /proc/self/exe is the running binary, even after an update has replaced the file.
std::filesystem::path weir_command_path() { return &weir_is_command != nullptr ? "/proc/self/exe" : installation_prefix() / "bin/weir"; }

std::string installation_advice(std::string_view package) {
  return "install the package " + std::string(package) + ", or in a clone run 'deploy/setup package && " +
         std::string(build_profile().command) + "'";
}

}  // namespace weir
