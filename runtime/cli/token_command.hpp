// `weir token create`, `list` and `revoke`.
#pragma once

#include <weir/cli/invocation.hpp>

namespace weir::cli {

void add_token_command(CLI::App& app, Invocation& invocation);

}  // namespace weir::cli
