// The interactive prompt of `weir sql`. With --node, statements are queries over that cluster's materialized views. Otherwise each
// statement runs locally, as a script that begins with the definitions entered so far. In both cases it runs in a child process, so that
// Ctrl-C and failures end only the statement.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <weir/sql/script.hpp>

namespace weir::shell {

/// Runs a script, prints its errors, and returns the exit status.
using RunScript = std::function<int(const sql::Script& script)>;

/// Returns at the end of the input. `words` are the command's arguments. Throws Failure if they are invalid.
void run_prompt(const std::vector<std::string>& words, const RunScript& run);

}  // namespace weir::shell
