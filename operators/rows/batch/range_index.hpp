// Finds the candidates among a hash join's build rows by the ranges of its condition (joins/join_ranges.hpp), for the keys that have many
// rows. A key is indexed when it has been probed often enough to pay for that. Not thread-safe.
#pragma once

#include <unordered_map>

#include <weir/rows/join_ranges.hpp>
#include <weir/rows/key_index.hpp>
#include <weir/rows/summary_tree.hpp>

namespace weir::rows {

class RangeIndex {
 public:
  /// Borrows the keys and their columns.
  RangeIndex(JoinRanges ranges, const KeyIndex& keys, const Vectors& build, const OperatorContext& task);

  /// Borrows the probe rows.
  void begin(const Vectors& probes, std::size_t size);
  /// Returns the candidates for a probe among the rows of the key whose first row is given, or null if all of them are.
  const RowNumbers* find(std::uint32_t probe, std::uint32_t first);

 private:
  struct Entry {
    JoinInterval range;
    std::uint32_t row = 0;

    std::pair<Int128, std::uint32_t> key() const { return {range.low, row}; }
    Int128 summary() const { return range.high; }
    static Int128 combine(Int128 a, Int128 b) { return std::max(a, b); }
  };
  using Trees = std::vector<SummaryTree<Entry>>;  // by alternative

  const Trees* trees_of(std::uint32_t first);

  JoinRanges ranges_;
  const KeyIndex& keys_;
  const Vectors& build_;
  std::unordered_map<std::uint32_t, Trees> trees_;          // by the first row of a key
  std::unordered_map<std::uint32_t, std::uint32_t> scans_;  // the same, for such keys without an index
  const Vectors* unevaluated_ = nullptr;                    // the probes, until their ranges are computed
  std::size_t probes_ = 0;
  RowNumbers rows_;
};

}  // namespace weir::rows
