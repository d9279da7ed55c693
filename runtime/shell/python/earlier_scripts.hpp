// Releases up to 0.11 planned a Python job with the machine's time zone, and ignored a final ORDER BY. A job that restores the state of such
// a plan keeps that plan, with a warning.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/shell/script_run.hpp>

namespace weir::shell {

/// Plans the form of the script that differs least from the state which the command line `words` restores. Throws as ScriptRun does.
/// `unsorted_text` is the script without its final ORDER BY clauses, or empty if it has none.
std::unique_ptr<ScriptRun> plan_for_stored_state(sql::Script script, const std::string& unsorted_text,
                                                 const std::vector<std::string>& words, const PythonJob& python);

}  // namespace weir::shell
