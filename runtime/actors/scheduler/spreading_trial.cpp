#include <weir/actors/spreading_trial.hpp>

#include <algorithm>

namespace weir {

SpreadingTrial::Placement SpreadingTrial::placement() const {
  if (!is_running()) return chosen_;
  return slices_ % 2 == 0 ? Placement::Spread : Placement::Shared;
}

void SpreadingTrial::advance(const Usage& usage) {
  if (rest_.count() == 0) {
    rest_ = kShortestRest;
    due_ = usage.now + rest_;
    return;
  }
  if (slice_began_) {
    Sum& sum = sums_[static_cast<std::size_t>(placement())];
    sum.elapsed += usage.now - slice_began_->now;
    sum.processor += usage.processor - slice_began_->processor;
    sum.records += static_cast<double>(usage.records - slice_began_->records);
    ++slices_;
  }
  slice_began_ = usage;
  due_ = usage.now + kSlice;
  if (slices_ < kSlices) return;
  const Placement better = better_placement();
  rest_ = better == chosen_ ? std::min(4 * rest_, kLongestRest) : kShortestRest;
  due_ = usage.now + rest_;
  chosen_ = better;
  slice_began_.reset();
  slices_ = 0;
  sums_ = {};
}

/// Spreading must raise the throughput by a fifth, and by four times as much as the processor time per record.
SpreadingTrial::Placement SpreadingTrial::better_placement() const {
  constexpr double kLeastGain = 0.2;
  constexpr double kGainPerCost = 4;
  const auto& [shared, spread] = sums_;
  if (shared.records == 0 || spread.records == 0 || shared.processor.count() == 0) return Placement::Shared;
  const double records = spread.records / shared.records;
  const double gain = records / (spread.elapsed / shared.elapsed) - 1;
  const double cost = spread.processor / shared.processor / records - 1;
  return gain >= kLeastGain && gain >= kGainPerCost * cost ? Placement::Spread : Placement::Shared;
}

}  // namespace weir
