// `weir mirror` and `weir verify`.
#pragma once

#include <weir/cli/invocation.hpp>

namespace weir::cli {

void add_mirror_commands(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
