#include <weir/rows/sliding_total.hpp>

#include <iterator>

namespace weir::rows {

void SlidingTotal::merge_into(Group total, const std::map<std::int64_t, Slot>& slices, std::int64_t end) {
  while (!older_.empty() && older_.back() < slices.begin()->first) older_.pop_back();
  if (older_.empty()) move_split(slices, end);
  for (auto at = slices.upper_bound(seen_); at != slices.end() && at->first <= end; ++at) {
    merge_groups_but_for_values(aggregates_, totals_.front(), table_.look(at->second));
  }
  seen_ = end;
  merge_groups_but_for_values(aggregates_, total, totals_[older_.size()]);
  merge_groups_but_for_values(aggregates_, total, totals_.front());
}

void SlidingTotal::move_split(const std::map<std::int64_t, Slot>& slices, std::int64_t end) {
  auto at = slices.upper_bound(end);
  totals_ = spare_.make(1 + static_cast<std::size_t>(std::distance(slices.begin(), at)));
  while (at != slices.begin()) {
    const auto& [slice, slot] = *--at;
    older_.push_back(slice);
    merge_groups_but_for_values(aggregates_, totals_[older_.size()], totals_[older_.size() - 1]);
    merge_groups_but_for_values(aggregates_, totals_[older_.size()], table_.look(slot));
  }
  seen_ = end;
}

}  // namespace weir::rows
