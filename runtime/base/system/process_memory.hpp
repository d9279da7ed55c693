// The memory of this process as RLIMIT_DATA counts it. The system counts each thread's stack in full, although little of it is used, so a
// limit includes room for stacks on top of the user's setting. Thread-safe.
#pragma once

#include <cstdint>

namespace weir {

/// Both values exclude thread stacks.
struct MemoryInUse {
  std::uint64_t used_bytes = 0;   // also excludes free memory that tcmalloc can reuse
  std::uint64_t limit_bytes = 0;  // 0 if there is no limit
};
/// Takes a few microseconds.
MemoryInUse memory_in_use();

/// Returns the limit including the room for stacks, or 0 if there is none.
std::uint64_t memory_limit_bytes();
/// Returns the size for an internal buffer: `bytes`, but at most 1/32 of the memory limit.
std::uint64_t within_memory_limit(std::uint64_t bytes);

/// Returns the limit that leaves `bytes` to a job with this many threads. 0 threads means one per core.
std::uint64_t limit_with_stacks(std::uint64_t bytes, std::uint64_t task_threads);
/// Lowers the limit, which child processes inherit.
void limit_memory(std::uint64_t bytes);
/// Raises the limit for threads that are about to start, as far as the hard limit allows.
void make_room_for_stacks(std::uint64_t threads);

}  // namespace weir
