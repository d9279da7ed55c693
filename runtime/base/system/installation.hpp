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

/// The path of a file in lib/weir, which need not exist. For the command `weir`, that is relative to the program. Other programs use the
/// installation that WEIR_PREFIX names or that they were built with, and throw PermanentFailure if that has another release by now.
std::filesystem::path module_path(std::string_view name);
/// The command `weir` of the same installation.
std::filesystem::path weir_command_path();

/// Says how to get a missing part: from this Debian package, or by building it.
std::string installation_advice(std::string_view package);

}  // namespace weir

/// The command `weir` defines the first, and Weir::bridge adds the second to a program. Their addresses are null otherwise.
extern "C" [[gnu::weak]] const bool weir_is_command;
extern "C" [[gnu::weak]] const char* const weir_installed_prefix;
