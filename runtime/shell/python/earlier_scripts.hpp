// Releases up to 0.11 planned a Python job with the machine's time zone, and ignored a final ORDER BY. A job that restores the state of such
// a plan keeps that plan, with a warning.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include <weir/shell/script_run.hpp>

namespace weir::shell {

struct PythonScript {
  sql::Script script;
  std::string unsorted_text;  // the script without its final ORDER BY clauses; empty if it has none
};

/// Plans the form of the script that differs least from the state which the command line `words` restores. Throws as ScriptRun does.
std::unique_ptr<ScriptRun> plan_for_stored_state(const PythonScript& given, const std::vector<std::string>& words, const PythonJob& python);

}  // namespace weir::shell
