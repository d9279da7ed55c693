// A signal's handler runs on the stack of the thread that the signal hits. Where recursion without end has filled that stack the
// handler cannot run, and the process ends without a word. So a thread that calls code of others has a small second stack for handlers
// (sigaltstack(2)), which those with SA_ONSTACK use.
#pragma once

namespace weir {

/// Gives the calling thread such a stack until it ends, unless it has one. Costs next to nothing when called again.
void give_signal_stack() noexcept;

}  // namespace weir
