// Selects the runs to compact. Keys are hashes, so a compaction rewrites all of its input. Runs are therefore grouped in tiers of similar
// size (as in Lucene's LogMergePolicy), and a row is written once per tier: about four times, compared to twenty with leveled compaction. A
// full compaction starts when the newer runs are as large as the oldest, or may have deleted half of the rows.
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

/// How long the store has been idle. Only a compaction reveals whether merge operands deleted rows, so one is tried after a long time.
enum class Rest : std::uint8_t { Short, Long };

/// Both functions take the runs oldest first.
bool wants_full_compaction(std::span<const ChangeCounts> runs, Rest rest);
std::optional<RunRange> full_tier(std::span<const ChangeCounts> runs);

}  // namespace weir::lsm
