// The memory of this process as its limit counts it (RLIMIT_DATA): all that it has allocated, with the stacks of its threads in full. Any
// thread.
#pragma once

#include <cstdint>

namespace weir {

/// 0: there is none.
std::uint64_t memory_limit_bytes();
/// The size for a buffer of the engine's own: `bytes`, or under a limit at most a 32nd of that.
std::uint64_t within_memory_limit(std::uint64_t bytes);
/// Lowers the limit, also of the processes that this one starts.
void limit_memory(std::uint64_t bytes);

/// What tcmalloc has taken from the system and can hand out again, in pieces of any size; 0 with another allocator.
std::uint64_t reusable_memory_bytes();
/// Without what is reusable. Takes some microseconds.
std::uint64_t used_memory_bytes();

std::uint64_t thread_stack_bytes();
/// The limit that leaves `bytes` to a job that runs on so many threads, or for 0 on one for each core: little of a stack is ever used.
std::uint64_t limit_with_stacks(std::uint64_t bytes, std::uint64_t task_threads);

}  // namespace weir
