#include <weir/rows/spill_policy.hpp>

#include <algorithm>

#include <weir/base/process_memory.hpp>
#include <weir/state/state_disk.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kLargestSpillBuffer = std::size_t{16} << 20;  // bytes; each partition then gets 256 KiB per write
constexpr std::size_t kGrowthWhenIndexed = 3;                       // the rows are copied, and then indexed
constexpr std::uint64_t kUsablePercent = 60;                        // of the memory limit; the rest is for batches and checkpoints

}  // namespace

std::size_t spill_buffer_bytes(const StateScope& scope) {
  const std::size_t wanted = within_memory_limit(kLargestSpillBuffer) / scope.parallelism;
  return scope.disk == nullptr ? wanted : std::min<std::size_t>(wanted, scope.disk->memory.limit_bytes() / scope.parallelism / 4);
}

bool fits_in_memory(const StateScope& scope, std::size_t bytes) {
  if (bytes <= spill_buffer_bytes(scope)) return true;
  // The other tasks of the operator probably grow as much.
  const std::uint64_t needed = std::uint64_t{bytes} * kGrowthWhenIndexed * scope.parallelism;
  if (scope.disk != nullptr && needed > scope.disk->memory.limit_bytes()) return false;
  if (memory_limit_bytes() == 0) return true;
  const MemoryInUse memory = memory_in_use();
  return memory.used_bytes + needed <= memory.limit_bytes / 100 * kUsablePercent;
}

}  // namespace weir::rows
