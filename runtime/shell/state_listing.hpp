// `weir state`: the operators, states and sizes of a savepoint. It reads the manifest and a few labels, but not the entries.
#pragma once

#include <weir/cli/invocation.hpp>

namespace weir::shell {

/// Throws Failure if there is no savepoint or checkpoint at the location.
std::string state_listing(const std::string& location, cli::Output output);

}  // namespace weir::shell
