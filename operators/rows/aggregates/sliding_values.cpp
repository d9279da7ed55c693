#include <weir/rows/sliding_values.hpp>

namespace weir::rows {

Group SlidingValues::merge_into(Group total, const std::map<std::int64_t, Slot>& slices, std::int64_t end) {
  const auto put_in = [&](Slot slot) { aggregates_.slide_values(total_, slices_with_, table_.look(slot), 1); };
  for (const std::int64_t slice : taken_out_) {
    if (const auto found = slices.find(slice); found != slices.end()) put_in(found->second);
  }
  taken_out_.clear();
  for (auto at = slices.upper_bound(seen_); at != slices.end() && at->first <= end; ++at) put_in(at->second);
  seen_ = end;
  return aggregates_.lend_values(total, total_);
}

void SlidingValues::take_out(std::int64_t slice, Slot slot) {
  if (slice <= seen_ && taken_out_.insert(slice).second) aggregates_.slide_values(total_, slices_with_, table_.look(slot), -1);
}

}  // namespace weir::rows
