#include <weir/rows/range_index.hpp>

namespace weir::rows {

RangeIndex::RangeIndex(JoinRanges ranges, const KeyIndex& keys, const Vectors& build, const OperatorContext& task)
    : ranges_(std::move(ranges)), keys_(keys), build_(build) {
  for (JoinRanges::Alternative& alternative : ranges_.alternatives) {
    alternative.stored.open(task);
    alternative.probe.open(task);
  }
}

void RangeIndex::begin(const Vectors& probes, std::size_t size) {
  unevaluated_ = &probes;
  probes_ = size;
}

/// Returns null for a key without an index, and leaves its rows in rows_.
const RangeIndex::Trees* RangeIndex::trees_of(std::uint32_t first) {
  constexpr std::size_t kLeastIndexedRows = 128;   // with fewer, a vectorized test of all is faster than a search
  constexpr std::uint32_t kScansBeforeIndex = 32;  // they cost about as much as building it
  if (const auto found = trees_.find(first); found != trees_.end()) return &found->second;
  rows_.clear();
  for (std::uint32_t row = first; row != kNoRow; row = keys_.next(row)) rows_.push_back(row);
  if (rows_.size() < kLeastIndexedRows || ++scans_[first] < kScansBeforeIndex) return nullptr;
  const Vectors columns = gather(build_, rows_);
  Trees& trees = trees_[first];
  for (JoinRanges::Alternative& alternative : ranges_.alternatives) {
    alternative.stored.assign(columns, rows_.size());
    SummaryTree<Entry>& tree = trees.emplace_back();
    for (std::size_t i = 0; i < rows_.size(); ++i) {
      const std::optional<JoinInterval> range = alternative.stored.of(i);
      if (range) tree.edit({range->low, rows_[i]}, [&] { return Entry{*range, rows_[i]}; }, [](const Entry&) { return true; });
    }
  }
  return &trees;
}

/// The condition may never reach an end that fails, such as a division by zero. So the join continues without ranges, and its test decides.
const RowNumbers* RangeIndex::find(std::uint32_t probe, std::uint32_t first) try {
  if (ranges_.alternatives.empty() || first == kNoRow) return nullptr;
  const Trees* const trees = trees_of(first);
  if (trees == nullptr) return &rows_;
  if (const Vectors* columns = std::exchange(unevaluated_, nullptr)) {
    for (JoinRanges::Alternative& alternative : ranges_.alternatives) alternative.probe.assign(*columns, probes_);
  }
  rows_.clear();
  for (std::size_t i = 0; i < trees->size(); ++i) {
    const std::optional<JoinInterval> range = ranges_.alternatives[i].probe.of(probe);
    const auto visit = [&](const Entry& entry) {
      rows_.push_back(entry.row);
      return true;
    };
    if (range) search_overlapping((*trees)[i], *range, visit);
  }
  if (trees->size() > 1) {
    std::ranges::sort(rows_);
    rows_.erase(std::ranges::unique(rows_).begin(), rows_.end());
  }
  return &rows_;
} catch (const PermanentFailure&) {
  ranges_ = {};
  trees_.clear();
  return nullptr;
}

}  // namespace weir::rows
