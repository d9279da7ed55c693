#include <weir/coordination/rate_shares.hpp>

#include <algorithm>
#include <cmath>
#include <numeric>
#include <utility>

namespace weir {
namespace {

constexpr std::uint64_t kShortestWindowNs = 400'000'000;  // reports that come twice a second are never quite on time
constexpr double kHeadroom = 1.1;                         // for a task that had enough
constexpr double kReserve = 0.005;                        // of the rate, for all tasks together, so that a quiet one can still poll
constexpr double kGrowth = 4;                             // in a window, so that a single record does not win a full share
constexpr double kMinDemand = 0.02;                       // of a task that the limit stopped
constexpr double kNoticed = 0.05;                         // the smallest change of a share that is sent to the tasks

/// Returns max-min fair shares that add up to 1: small demands are met, large ones get equal shares, and the rest is added proportionally.
std::vector<double> fair_shares(const std::vector<double>& demands) {
  std::vector<double> parts = demands;
  std::ranges::sort(parts);
  double left = 1;
  double most = 1;
  for (std::size_t i = 0; i < parts.size(); left -= parts[i++]) {
    const double equal = left / static_cast<double>(parts.size() - i);
    if (parts[i] <= equal) continue;
    most = equal;
    break;
  }
  std::ranges::transform(demands, parts.begin(), [&](double demand) { return std::min(demand, most); });
  const double sum = std::accumulate(parts.begin(), parts.end(), 0.0);
  for (double& part : parts) part /= sum;
  return parts;
}

}  // namespace

void RateShares::restart() {
  before_.clear();
  shares_.clear();
}

bool RateShares::observe(const JobShape& shape, const std::map<std::string, double>& rates,
                         const std::map<std::uint32_t, SourceWork>& tasks) {
  std::map<std::string, std::vector<std::uint32_t>> by_head;
  for (std::uint32_t task = 0; task < shape.tasks.size(); ++task) {
    by_head[shape.vertices[shape.tasks[task].vertex].operators.front().name].push_back(task);
  }
  bool changed = false;
  for (const auto& [name, numbers] : by_head) {
    const auto rate = rates.find(name);
    if (rate != rates.end() && rate->second > 0 && numbers.size() > 1) {
      changed |= distribute(numbers, rate->second, tasks);
      continue;
    }
    for (const std::uint32_t task : numbers) before_.erase(task);
  }
  return changed;
}

bool RateShares::distribute(const std::vector<std::uint32_t>& numbers, double rate, const std::map<std::uint32_t, SourceWork>& tasks) {
  bool measured = true;
  for (const std::uint32_t task : numbers) {
    const auto now = tasks.find(task);
    measured &= now != tasks.end() && now->second.ran_ns >= before_.try_emplace(task, now->second).first->second.ran_ns + kShortestWindowNs;
  }
  if (!measured) return false;
  const auto count = static_cast<double>(numbers.size());
  const auto share_of = [&](std::uint32_t task) { return shares_.contains(task) ? shares_.at(task) : 1 / count; };
  std::vector<double> demands;
  bool any_limited = false;
  for (const std::uint32_t task : numbers) {
    const SourceWork& now = tasks.at(task);
    const SourceWork before = std::exchange(before_.at(task), now);
    const double used = static_cast<double>(now.records - before.records) * 1e9 / static_cast<double>(now.ran_ns - before.ran_ns) / rate;
    const bool limited = now.limited > before.limited;
    demands.push_back(limited ? std::max(kGrowth * share_of(task), kMinDemand) : kHeadroom * used + kReserve / count);
    any_limited |= limited;
  }
  if (!any_limited) return false;
  const std::vector<double> parts = fair_shares(demands);
  bool noticed = false;
  for (std::size_t i = 0; i < parts.size(); ++i) noticed |= std::abs(parts[i] / share_of(numbers[i]) - 1) > kNoticed;
  for (std::size_t i = 0; noticed && i < parts.size(); ++i) shares_[numbers[i]] = parts[i];
  return noticed;
}

}  // namespace weir
