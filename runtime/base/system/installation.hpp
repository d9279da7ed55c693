// The optional parts of the running program, which are installed beside it, and how it was built.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>

namespace weir {

struct BuildProfile {
  std::string_view name;     ///< such as "quick"; empty for a fully optimized build
  std::string_view command;  ///< builds `weir` with all of its parts in this profile
};

/// deploy/cmake/WeirProfile.cmake generates the definition.
BuildProfile build_profile();

/// The path of a file in ../lib/weir, relative to the program. The file need not exist.
std::filesystem::path module_path(std::string_view name);

/// Says how to get a missing part: from this Debian package, or by building it.
std::string installation_advice(std::string_view package);

}  // namespace weir
