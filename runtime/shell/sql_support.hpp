// What the binary `weir` adds to the commands of runtime/cli, so that they take scripts.
#pragma once

#include <weir/cli/script_support.hpp>
#include <weir/sql/script.hpp>

namespace weir::shell {

cli::ScriptSupport sql_support();

/// Plans the script of a job as a node does. Throws Failure.
sql::PlannedScript plan_bundle(const ScriptBundle& bundle, const Options& options);

}  // namespace weir::shell
