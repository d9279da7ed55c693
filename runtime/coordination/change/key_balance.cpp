#include <weir/coordination/key_balance.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>

namespace weir {
namespace {

constexpr double kWorthwhile = 5.0 / 6;
constexpr std::uint64_t kLeastRecords = 500;  // for each task: with fewer, chance alone makes one look hot

std::uint64_t sum(const std::vector<std::uint64_t>& loads) { return std::accumulate(loads.begin(), loads.end(), std::uint64_t{0}); }

/// The first bins of all ranges but the first, when each takes up to `most` records and leaves a bin for every task behind it.
std::vector<KeyGroup> filled_to(const std::vector<std::uint64_t>& loads, std::uint64_t most, std::size_t tasks) {
  std::vector<KeyGroup> cuts;
  std::uint64_t taken = loads.front();
  for (KeyGroup bin = 1; bin < loads.size(); ++bin) {
    if (taken + loads[bin] > most || loads.size() - bin + cuts.size() < tasks) {
      cuts.push_back(bin);
      taken = 0;
    }
    taken += loads[bin];
  }
  return cuts;
}

std::string percent(double share) { return std::to_string(std::lround(100 * share)) + "%"; }

}  // namespace

double hottest_share(const std::vector<std::uint64_t>& loads, const KeyRanges& ranges) {
  std::vector<std::uint64_t> tasks(ranges.tasks);
  for (KeyGroup bin = 0; bin < loads.size(); ++bin) tasks.at(ranges.task_of(bin << bin_shift(ranges.groups))) += loads[bin];
  return static_cast<double>(std::ranges::max(tasks)) / static_cast<double>(sum(loads));
}

KeyRanges balanced(const std::vector<std::uint64_t>& loads, KeyRanges ranges) {
  std::uint64_t low = std::ranges::max(loads);
  for (std::uint64_t high = sum(loads); low < high;) {
    const std::uint64_t most = std::midpoint(low, high);
    if (filled_to(loads, most, ranges.tasks).size() < ranges.tasks) high = most;
    else low = most + 1;
  }
  ranges.cuts = filled_to(loads, low, ranges.tasks);
  for (KeyGroup& cut : ranges.cuts) cut <<= bin_shift(ranges.groups);
  return ranges;
}

std::optional<ProposedChange> spread_keys(const JobShape& shape, const JobPlan& plan, const KeyLoads& loads) {
  ProposedChange change;
  for (const auto& [vertex, bins] : loads) {
    const std::string& name = shape.vertices.at(vertex).operators.front().name;
    KeyRanges now{shape.vertices[vertex].parallelism, shape.key_groups};
    if (const auto cuts = plan.cuts.find(name); cuts != plan.cuts.end() && cuts->second.size() + 1 == now.tasks) now.cuts = cuts->second;
    if (bins.size() < now.tasks || sum(bins) < kLeastRecords * now.tasks || change.step.cuts.contains(name)) continue;
    const KeyRanges better = balanced(bins, now);
    const double before = hottest_share(bins, now);
    const double after = hottest_share(bins, better);
    if (after > kWorthwhile * before) continue;
    for (const std::uint32_t together : shape.joined_to(vertex)) {
      for (const ShapeOperator& one : shape.vertices[together].operators) change.step.cuts[one.name] = better.cuts;
    }
    change.say("rebalance the hot keys of '" + name + "' (its busiest task gets " + percent(after) + " instead of " + percent(before) +
               ")");
  }
  return change.what.empty() ? std::nullopt : std::optional(change);
}

}  // namespace weir
