// Which runs to compact into one. Keys are hashes, so a compaction rewrites all that it takes. Runs are therefore kept in tiers of similar
// size (as by Lucene's LogMergePolicy), and a row is written once for each tier: about four times in all, where levels would write it
// twenty times. All runs are compacted once the newer ones are as large as the oldest, or may have erased half of the rows.
#pragma once

#include <cstddef>
#include <optional>
#include <span>

#include <weir/state/sorted_file_format.hpp>

namespace weir::lsm {

struct RunRange {
  std::size_t first = 0;
  std::size_t count = 0;

  bool operator==(const RunRange&) const = default;
};

/// Whether a merge may have erased rows is seen only by compacting it, which is worth a try after a long rest.
enum class Rest : std::uint8_t { Short, Long };

/// These two take the oldest run first.
bool wants_full_compaction(std::span<const ChangeCounts> runs, Rest rest);
std::optional<RunRange> full_tier(std::span<const ChangeCounts> runs);

}  // namespace weir::lsm
