#include <weir/dataflow/metric.hpp>

#include <algorithm>
#include <cmath>
#include <string_view>

#include <weir/base/result.hpp>

namespace weir::metric {
namespace {

constexpr std::size_t kLongestName = 100;  // bytes

/// Prometheus has names of no others.
bool fits(std::string_view name) {
  constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ_";
  constexpr std::string_view kDigits = "0123456789";
  if (name.empty() || name.size() > kLongestName || kDigits.find(name.front()) != name.npos) return false;
  return std::ranges::all_of(name, [&](char c) { return kLetters.find(c) != name.npos || kDigits.find(c) != name.npos; });
}

}  // namespace

Metric::Metric(MetricFigures shape) {
  if (!fits(shape.name)) {
    throw Failure("a metric cannot be named '" + shape.name +
                  "': names consist of letters, digits and _, do not begin with a digit, and have at most " + std::to_string(kLongestName) +
                  " characters, as in 'bad_lines'");
  }
  if (OperatorMetrics* metrics = MetricScope::current()) {
    cell_ = metrics->metric(shape);
  } else {
    cell_ = std::make_shared<MetricCell>(std::move(shape));
    cell_->shared = true;
  }
}

std::shared_ptr<MetricCell> Metric::here(const std::shared_ptr<MetricCell>& cell) {
  OperatorMetrics* const metrics = MetricScope::current();
  return metrics ? metrics->metric(cell->shape) : cell;
}

Histogram::Histogram(std::string name, std::vector<double> bounds)
    : Metric([&] {
        const bool numbers = std::ranges::all_of(bounds, [](double bound) { return std::isfinite(bound); });
        const bool ascend = std::ranges::adjacent_find(bounds, std::greater_equal<>()) == bounds.end();
        if (!numbers || !ascend || bounds.empty() || bounds.size() > kMostBounds) {
          throw Failure("the histogram '" + name + "' needs from 1 to " + std::to_string(kMostBounds) +
                        " bounds in ascending order, as in {1, 10, 100}");
        }
        return MetricFigures{std::move(name), MetricKind::Histogram, 0, 0, std::move(bounds), {}, {}};
      }()) {}

}  // namespace weir::metric
