// `weir sql` on a terminal. With --node its statements are queries over that cluster's materialized views. Without, they run here: each
// as a script of its own behind the definitions so far. Either way a statement has a child process, so that
// Ctrl-C and failures end only the statement.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include <weir/sql/script.hpp>

namespace weir::shell {

/// Prints its errors, and returns the exit status.
using RunScript = std::function<int(const sql::Script& script)>;

/// Returns when the input ends. `words` are the command's options. Throws Failure when they make no sense.
void run_prompt(const std::vector<std::string>& words, const RunScript& run);

}  // namespace weir::shell
