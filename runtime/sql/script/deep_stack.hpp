// Parsing and planning recurse as deep as a statement is nested. What stack the calling thread has is not theirs to know, so they get
// one of their own.
#pragma once

#include <functional>

namespace weir::sql {

/// Runs `work` on a thread with a large stack, waits for it, and throws what it throws.
void run_on_deep_stack(const std::function<void()>& work);

}  // namespace weir::sql
