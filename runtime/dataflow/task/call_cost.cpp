#include <weir/dataflow/call_cost.hpp>

#include <algorithm>
#include <bit>

namespace weir {
namespace {

constexpr std::int64_t kNegligibleCallNs = 1'000'000;  // no limit keeps the batches of such a call small
constexpr double kVariableToFixed = 2;                 // so a third of a call's time is its fixed cost
// A trial delays a function that is slow per record by one record. The first comes after 2 calls, since the very first call may include
// a setup. The distance doubles up to 128 calls, and starts anew once batches have grown.
constexpr std::uint32_t kCallsBeforeFirstTrial = 2;
constexpr std::uint32_t kMostTrialBackoffs = 6;
constexpr std::size_t kGrownRecords = 8;
constexpr std::uint32_t kCallsBeforeRecheck = 64;  // of an estimate that is in use

}  // namespace

void CallCost::observe(std::size_t records, std::int64_t spent_ns) {
  if (records == 0 || spent_ns < kNegligibleCallNs) return;
  const Call call{records, spent_ns};
  estimate(call);
  // The size grows in stages, because a wrong estimate makes the next call longer by that factor.
  const std::size_t growth = records < 4 ? 2 : 4;
  least_records_ = std::min(amortizing_records(call), std::max(least_records_, std::bit_floor(growth * records)));
  if (std::min(records, least_records_) >= kGrownRecords) comparisons_ = 0;
  if (records == 1 || least_records_ == 1) {
    if (similar_calls_ >= kCallsBeforeFirstTrial << comparisons_) least_records_ = std::max(least_records_, 2 * records);
  } else if (similar_calls_ >= kCallsBeforeRecheck && least_records_ <= 4 * records) {
    least_records_ = records / 2;
  }
}

void CallCost::limit(std::size_t records) {
  if (records >= least_records_) return;
  least_records_ = records;
  end_comparison();
}

/// The fixed cost is where the line through two calls of clearly different sizes meets zero records.
void CallCost::estimate(const Call& call) {
  const auto [small, large] = std::minmax(call, reference_, [](const Call& a, const Call& b) { return a.records < b.records; });
  if (2 * large.records < 3 * small.records) {
    const bool has_slowed = call.spent_ns > 2 * reference_.spent_ns;
    similar_calls_ = has_slowed && call.records > 1 ? 1 : similar_calls_ + 1;
    fixed_ns_ = has_slowed ? 0 : std::min(fixed_ns_, call.spent_ns);
    if (has_slowed || (call.records >= reference_.records && call.spent_ns < reference_.spent_ns)) reference_ = call;
    return;
  }
  if (small.records > 0) {
    const auto more_ns = static_cast<double>(large.spent_ns - small.spent_ns);
    const double variable_ns = more_ns * static_cast<double>(small.records) / static_cast<double>(large.records - small.records);
    fixed_ns_ = std::clamp<std::int64_t>(small.spent_ns - static_cast<std::int64_t>(variable_ns), 0, large.spent_ns);
    fixed_ns_ = std::min(fixed_ns_, small.spent_ns);
    if (similar_calls_ > 1) end_comparison();
  }
  reference_ = call;
  similar_calls_ = 1;
}

/// A power of two, so that the operators of a chain agree on it in spite of noise, and none cuts a small rest off another's batches.
std::size_t CallCost::amortizing_records(const Call& call) const {
  const auto variable_ns = static_cast<double>(std::max<std::int64_t>(call.spent_ns - fixed_ns_, kNegligibleCallNs / 1000));
  const double records = kVariableToFixed * static_cast<double>(fixed_ns_) * static_cast<double>(call.records) / variable_ns;
  return std::bit_floor(static_cast<std::size_t>(std::clamp(records, 1.0, double{UINT32_MAX})));
}

void CallCost::end_comparison() {
  similar_calls_ = 0;
  comparisons_ = std::min(comparisons_ + 1, kMostTrialBackoffs);
}

}  // namespace weir
