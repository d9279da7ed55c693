#include <weir/state/compaction_plan.hpp>

#include <algorithm>

namespace weir::lsm {
namespace {

constexpr std::size_t kRunsInTier = 8;
constexpr std::size_t kMostRunsTaken = 32;           // each input run needs a read buffer
constexpr std::uint64_t kTierWidth = 4;              // the maximum size ratio of a tier's largest run to its newest
constexpr std::uint64_t kLowestTierBytes = 1 << 20;  // smaller runs count as this large

}  // namespace

bool wants_full_compaction(std::span<const ChangeCounts> runs, Rest rest) {
  if (runs.size() < 2) return false;
  ChangeCounts all;
  for (const ChangeCounts& run : runs) all += run;
  const std::uint64_t erasures = all.erasures + (rest == Rest::Long ? all.merges : 0);
  return all.bytes >= 2 * runs.front().bytes || 3 * erasures >= all.changes;
}

std::optional<RunRange> full_tier(std::span<const ChangeCounts> runs) {
  for (std::size_t first = 0; first < runs.size();) {
    const std::uint64_t largest = std::ranges::max(runs.subspan(first), {}, &ChangeCounts::bytes).bytes;
    std::size_t end = runs.size();
    while (std::max(runs[end - 1].bytes, kLowestTierBytes) * kTierWidth <= largest) --end;
    if (end - first >= kRunsInTier) return RunRange{first, std::min(end - first, kMostRunsTaken)};
    first = end;
  }
  return std::nullopt;
}

}  // namespace weir::lsm
