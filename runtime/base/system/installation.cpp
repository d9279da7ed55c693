#include <weir/base/installation.hpp>

namespace weir {

std::filesystem::path module_path(std::string_view name) {
  std::error_code ignored;
  return std::filesystem::read_symlink("/proc/self/exe", ignored).parent_path().parent_path() / "lib/weir" / name;
}

std::string installation_advice(std::string_view package) {
  return "install the package " + std::string(package) + ", or in a clone run 'deploy/setup package && " +
         std::string(build_profile().command) + "'";
}

}  // namespace weir
