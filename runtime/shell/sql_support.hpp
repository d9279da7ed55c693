// What the binary `weir` adds to the commands of runtime/cli, so that they take scripts.
#pragma once

#include <weir/cli/script_support.hpp>

namespace weir::shell {

cli::ScriptSupport sql_support();

}  // namespace weir::shell
