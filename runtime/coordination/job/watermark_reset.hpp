// One wrong timestamp can move a watermark years ahead, and a watermark never goes back. `--drop-state TABLE/watermark` (in C++:
// `OPERATOR/watermark`) resets it: the restore leaves out how far event time has come in that operator and in all operators downstream of it.
// Source positions, keyed state and sinks are kept. Pure.
#pragma once

#include <string>

#include <weir/coordination/restore.hpp>

namespace weir {

/// Whether a name given to --drop-state asks for a reset, if the job has such an operator.
inline bool names_watermark(const std::string& state) { return state.ends_with("/watermark"); }

/// Prepares a checkpoint of another run, or any piece of it, for this plan.
void reset_watermarks(const Plan& plan, StoredJob& stored);

}  // namespace weir
