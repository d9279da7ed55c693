#include <weir/dataflow/pace.hpp>

#include <chrono>
#include <utility>

namespace weir {
namespace {

constexpr std::int64_t kAllowanceGrowth = 8;
// A sink may make one request per batch of any size, and would be too slow with single records. Its step may take this many turns.
constexpr std::int64_t kTurnsOfASink = 5;

}  // namespace

Pace::Pace(const std::vector<bool>& limited, const CreditOptions& options)
    : nodes_(limited.size()), turn_ns_(std::chrono::nanoseconds(options.turn).count()), smallest_write_(options.smallest_batch) {
  if (turn_ns_ == 0) return;
  firing_.most = 1;
  for (std::size_t node = 0; node < nodes_.size(); ++node) {
    if (limited[node]) nodes_[node].most = options.initial_batch();
  }
  nodes_.front().most = 1;  // each of its records may become thousands further down the chain
}

bool Pace::may_fire() {
  used_ = true;
  if (firing_.got == firing_.most) return false;
  ++firing_.got;
  return true;
}

void Pace::end_step(std::int64_t spent_ns) {
  if (!std::exchange(used_, false)) return;
  const std::int64_t writing_ns = std::min(std::exchange(writing_ns_, 0), spent_ns);
  times_sinks_ = 4 * spent_ns > turn_ns_;
  least_ = 2 * writing_ns > spent_ns ? smallest_write_ : 1;
  spent_ns -= writing_ns - writing_ns / kTurnsOfASink;
  // Operators upstream of one that exceeded its allowance must emit less, or its backlog would keep growing.
  const std::uint32_t first_cut = std::exchange(first_cut_, 0);
  if (first_cut > 0) halve(firing_);
  else adapt(firing_, spent_ns);
  for (std::uint32_t node = 0; node < nodes_.size(); ++node) {
    if (node < first_cut) halve(nodes_[node]);
    else adapt(nodes_[node], spent_ns);
  }
}

std::size_t Pace::polled(std::size_t records, std::int64_t spent_ns) {
  poll_cost_.observe(records, spent_ns);
  return poll_cost_.least_records();
}

void Pace::adapt(Allowance& allowance, std::int64_t spent_ns) const {
  const auto got = static_cast<std::int64_t>(std::exchange(allowance.got, 0));
  if (got == 0 || allowance.most == SIZE_MAX) return;
  const auto fits = static_cast<std::size_t>(spent_ns * kAllowanceGrowth <= turn_ns_ ? got * kAllowanceGrowth : got * turn_ns_ / spent_ns);
  // Firing has no fixed cost to amortize, and one more lot of slow timers would double the step.
  if (&allowance != &firing_) allowance.cost.observe(static_cast<std::size_t>(got), spent_ns);
  allowance.most = std::max({fits, least_, allowance.cost.least_records(), spent_ns > turn_ns_ ? 0 : allowance.most});
}

void Pace::halve(Allowance& allowance) {
  const std::size_t got = std::exchange(allowance.got, 0);
  if (got == 0 || allowance.most == SIZE_MAX) return;
  allowance.most = std::max<std::size_t>(1, std::min(got, allowance.most) / 2);
  allowance.cost.limit(allowance.most);
}

}  // namespace weir
