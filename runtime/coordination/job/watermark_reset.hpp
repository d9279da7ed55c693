// One wrong timestamp can move a watermark years ahead, and a watermark never decreases. `--drop-state TABLE/watermark` (in C++:
// `OPERATOR/watermark`) resets it: the restore omits the event-time progress of that operator and of all operators downstream. Source
// positions, keyed state and sinks are kept. Pure.
#pragma once

#include <string>

#include <weir/coordination/restore.hpp>

namespace weir {

/// Whether a name given to --drop-state asks for a reset, if the job has such an operator.
inline bool names_watermark(const std::string& state) { return state.ends_with("/watermark"); }

/// Applies the plan's watermark resets to a checkpoint of another run, or to a piece of one.
void reset_watermarks(const Plan& plan, StoredJob& stored);

}  // namespace weir
