#include <weir/operators/adwin.hpp>

#include <algorithm>

namespace weir::learning {
namespace {

constexpr std::size_t kBucketsPerLevel = 5;  // the paper's M
constexpr double kShortestPart = 5;          // values on either side of a cut
constexpr std::int64_t kUntestedWidth = 10;  // values

double bucket_values(std::size_t level) { return static_cast<double>(std::uint64_t{1} << level); }

/// Returns the increase in the sum of squared deviations when two groups of values are merged.
double squares_between(double count_a, double total_a, double count_b, double total_b) {
  const double gap = total_a / count_a - total_b / count_b;
  return count_a * count_b * gap * gap / (count_a + count_b);
}

}  // namespace

Adwin::Adwin(const AdwinOptions& settings) : options(settings) {
  require_chance("delta", options.delta);
  require_between("clock", options.clock, 1, 1'000'000);
}

std::optional<double> Adwin::mean() const { return width == 0 ? std::nullopt : std::optional(total / static_cast<double>(width)); }

Drift Adwin::update(double value) {
  if (!is_present(value)) return predict(value);
  if (drifted) *this = Adwin(options);
  add(value);
  if (width % options.clock == 0 && width > kUntestedWidth) {
    for (; has_cut(); drifted = true) drop_oldest();
  }
  return {drifted, mean(), width};
}

void Adwin::add(double value) {
  if (width > 0) squares += squares_between(static_cast<double>(width), total, 1, value);
  ++width;
  total += value;
  AdwinBucket carried{value, 0};
  for (std::size_t level = 0;; ++level) {
    if (level == levels.size()) levels.emplace_back();
    std::vector<AdwinBucket>& buckets = levels[level];
    buckets.push_back(carried);
    if (buckets.size() <= kBucketsPerLevel) return;
    const double count = bucket_values(level);
    carried = {buckets[0].total + buckets[1].total,
               buckets[0].squares + buckets[1].squares + squares_between(count, buckets[0].total, count, buckets[1].total)};
    buckets.erase(buckets.begin(), buckets.begin() + 2);
  }
}

bool Adwin::has_cut() const {
  const auto all = static_cast<double>(width);
  const double variance = std::max(squares, 0.0) / all;
  const double confidence = std::log(2 * std::log(all) / options.delta);
  double older = 0;
  double older_total = 0;
  for (std::size_t level = levels.size(); level-- > 0;) {
    for (const AdwinBucket& bucket : levels[level]) {
      older += bucket_values(level);
      older_total += bucket.total;
      const double newer = all - older;
      if (newer < kShortestPart) return false;
      if (older < kShortestPart) continue;
      const double spread = confidence * (1 / (older - kShortestPart + 1) + 1 / (newer - kShortestPart + 1));
      const double gap = std::abs(older_total / older - (total - older_total) / newer);
      if (gap > std::sqrt(2 * spread * variance) + 2 * spread / 3) return true;
    }
  }
  return false;
}

void Adwin::drop_oldest() {
  const double count = bucket_values(levels.size() - 1);
  const AdwinBucket oldest = levels.back().front();
  levels.back().erase(levels.back().begin());
  if (levels.back().empty()) levels.pop_back();
  width -= static_cast<std::int64_t>(count);
  total -= oldest.total;
  squares -= oldest.squares + squares_between(count, oldest.total, static_cast<double>(width), total);
}

}  // namespace weir::learning
