// The memory of this process as its limit counts it (RLIMIT_DATA). The system counts the stack of each thread in full, though little of it is
// ever used, so a limit has room for stacks on top of what the user has asked for. Any thread.
#pragma once

#include <cstdint>

namespace weir {

/// Both without the stacks.
struct MemoryInUse {
  std::uint64_t used_bytes = 0;   // nor what tcmalloc can hand out again
  std::uint64_t limit_bytes = 0;  // 0: there is none
};
/// Takes some microseconds.
MemoryInUse memory_in_use();

/// With the room for stacks; 0: there is none.
std::uint64_t memory_limit_bytes();
/// The size for a buffer of the engine's own: `bytes`, or under a limit at most a 32nd of that.
std::uint64_t within_memory_limit(std::uint64_t bytes);

/// The limit that leaves `bytes` to a job that runs on so many threads, or for 0 on one for each core.
std::uint64_t limit_with_stacks(std::uint64_t bytes, std::uint64_t task_threads);
/// Lowers the limit, also of the processes that this one starts.
void limit_memory(std::uint64_t bytes);
/// Raises it for threads that are about to start, as far as the hard limit allows.
void make_room_for_stacks(std::uint64_t threads);

}  // namespace weir
