// Parsing and planning recurse as deeply as a statement is nested. The caller's stack size is unknown, so they run on a stack of their own.
#pragma once

#include <functional>

namespace weir::sql {

/// Runs `work` on a thread with a large stack, waits for it, and throws what it throws.
void run_on_deep_stack(const std::function<void()>& work);

}  // namespace weir::sql
