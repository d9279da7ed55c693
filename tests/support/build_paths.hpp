// Where the source tree and the build's results lie. One generated source has the paths, so that clones in other folders share all
// other objects in the compiler cache.
#pragma once

#include <string>

namespace weir::testing {

/// The project's root.
std::string source_dir();
/// Where programs are built.
std::string bin_dir();
/// Where bundles are built.
std::string bundle_dir();

}  // namespace weir::testing
