// Decides whether the rows of a batch operator may stay in memory. They always may if the job has neither a memory limit nor state on disk.
#pragma once

#include <cstddef>

#include <weir/state/operator_state.hpp>

namespace weir::rows {

/// Returns true if there is room for rows of this size, including a copy of them and a hash table. Takes a few microseconds.
bool fits_in_memory(const StateScope& scope, std::size_t bytes);

/// Returns the size up to which rows always fit. An operator that spills collects this much before it writes.
std::size_t spill_buffer_bytes(const StateScope& scope);

}  // namespace weir::rows
