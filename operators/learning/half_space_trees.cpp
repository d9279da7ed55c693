#include <weir/operators/half_space_trees.hpp>

#include <algorithm>
#include <array>
#include <string>
#include <utility>

#include <weir/base/result.hpp>
#include <weir/operators/seeded_random.hpp>

namespace weir::learning {
namespace {

constexpr double kUncutEdge = 0.15;             // fraction of a range at each end that is never cut, to avoid thin cells
constexpr double kSparseShare = 0.1;            // fraction of a window below which scoring stops descending (the paper's size limit)
constexpr double kTailShare = 0.05;             // fraction of a window at each end that is ignored as possible anomalies
constexpr double kRangePerBulk = 3;             // leaves empty space on both sides, for anomalies to fall into
constexpr double kMostNodes = 1 << 22;          // of all trees: 50 MB
constexpr double kMostWindowNumbers = 1 << 23;  // 67 MB

/// Draws the cuts of a subtree. Each feature is chosen with a probability proportional to its remaining range.
void draw_cuts(std::span<HalfSpaceCut> cuts, std::size_t node, std::vector<FeatureRange>& ranges, SeededRandom& random) {
  if (node >= cuts.size()) return;
  double widths = 0;
  for (const FeatureRange& range : ranges) widths += range.most - range.least;
  double chosen = random.uniform() * widths;
  std::uint32_t feature = 0;
  for (; feature + 1 < ranges.size(); ++feature) {
    chosen -= ranges[feature].most - ranges[feature].least;
    if (chosen < 0) break;
  }
  const FeatureRange whole = ranges[feature];
  const double edge = kUncutEdge * (whole.most - whole.least);
  const double at = whole.least + edge + ((whole.most - edge) - (whole.least + edge)) * random.uniform();
  cuts[node] = {feature, at};
  ranges[feature] = {whole.least, at};
  draw_cuts(cuts, 2 * node + 1, ranges, random);
  ranges[feature] = {at, whole.most};
  draw_cuts(cuts, 2 * node + 2, ranges, random);
  ranges[feature] = whole;
}

/// Returns the scaling that maps the bulk of the numbers to the middle of the range from 0 to 1.
FeaturePlacement placement_of(std::vector<double>& numbers) {
  if (numbers.empty()) return {};
  const auto tail = static_cast<std::ptrdiff_t>(kTailShare * static_cast<double>(numbers.size()));
  const auto at_rank = [&](std::vector<double>::iterator rank) {
    std::ranges::nth_element(numbers, rank);
    return *rank;
  };
  const double low = at_rank(numbers.begin() + tail);
  const double high = at_rank(numbers.end() - 1 - tail);
  // If the feature is constant, any other value lies far outside the range.
  const double unit = std::max({kRangePerBulk * (high - low), 1e-9 * std::abs(low), 1e-100});
  return {(low + high - unit) / 2, unit};
}

}  // namespace

HalfSpaceTrees::HalfSpaceTrees(HalfSpaceOptions settings) : options(std::move(settings)) {
  require_between("height", options.height, 1, 20);
  require_between("trees", options.trees, 1, std::floor(kMostNodes / static_cast<double>(nodes())));
  require_between("window_size", options.window_size, 1, 1'000'000);
  for (const FeatureRange& range : options.ranges) {
    if (!is_present(range.least) || !is_present(range.most) || range.least >= range.most) {
      throw PermanentFailure("each of the ranges must have a lower bound that is less than its upper bound");
    }
  }
}

void HalfSpaceTrees::place(std::span<const double> numbers, std::span<double> point) const {
  for (std::size_t i = 0; i < count.numbers; ++i) {
    point[i] = is_present(numbers[i]) ? (numbers[i] - placements[i].origin) / placements[i].unit : kMissing;
  }
}

inline std::size_t HalfSpaceTrees::child(std::size_t tree, std::size_t node, std::span<const double> point) const {
  const HalfSpaceCut& cut = cuts[tree * branches() + node];
  const std::size_t left = 2 * node + 1;
  if (std::isnan(point[cut.feature])) [[unlikely]]
    return masses[tree * nodes() + left] < masses[tree * nodes() + left + 1] ? left + 1 : left;
  return left + static_cast<std::size_t>(point[cut.feature] >= cut.at);
}

std::optional<double> HalfSpaceTrees::predict(const Features& features) const {
  require_numbers(features, "half-space trees");
  count.check(features);
  if (masses.empty() || std::ranges::none_of(features.numbers, is_present)) return std::nullopt;
  std::array<double, kMostFeatures> point;
  place(features.numbers, point);
  const double sparse = kSparseShare * options.window_size;
  std::uint64_t score = 0;
  for (std::size_t tree = 0; tree < options.trees; ++tree) {
    for (std::size_t node = 0, depth = 0;; node = child(tree, node, point), ++depth) {
      const std::uint32_t mass = masses[tree * nodes() + node];
      score += std::uint64_t{mass} << depth;
      if (depth == options.height || mass < sparse) break;
    }
  }
  return 1 - static_cast<double>(score) / static_cast<double>(nodes() * options.trees * options.window_size);
}

void HalfSpaceTrees::learn(const Features& features) {
  require_numbers(features, "half-space trees");
  if (count.settle(features)) {
    require_between("window_size", options.window_size, 1, std::floor(kMostWindowNumbers / count.numbers));
    if (!options.ranges.empty() && options.ranges.size() != count.numbers) {
      throw PermanentFailure("ranges must have one range for each feature; found " + std::to_string(options.ranges.size()) + " for " +
                             std::to_string(count.numbers));
    }
  }
  if (std::ranges::none_of(features.numbers, is_present)) return;
  window.insert(window.end(), features.numbers.begin(), features.numbers.end());
  if (window.size() == std::size_t{options.window_size} * count.numbers) close_window();
}

void HalfSpaceTrees::plant() {
  std::vector<FeatureRange> ranges = options.ranges;
  ranges.resize(count.numbers);
  SeededRandom random = SeededRandom::as_in_python(options.seed);
  cuts.resize(options.trees * branches());
  for (std::size_t tree = 0; tree < options.trees; ++tree)
    draw_cuts(std::span(cuts).subspan(tree * branches(), branches()), 0, ranges, random);
  placements.resize(count.numbers);
}

void HalfSpaceTrees::close_window() {
  if (cuts.empty()) plant();
  std::vector<double> column;
  for (std::size_t feature = 0; options.ranges.empty() && feature < count.numbers; ++feature) {
    column.clear();
    for (std::size_t at = feature; at < window.size(); at += count.numbers) {
      if (is_present(window[at])) column.push_back(window[at]);
    }
    placements[feature] = placement_of(column);
  }
  masses.assign(options.trees * nodes(), 0);
  for (std::span<double> rest = window; !rest.empty(); rest = rest.subspan(count.numbers)) {
    place(rest, rest);
    for (std::size_t tree = 0; tree < options.trees; ++tree) {
      std::size_t node = 0;
      for (; node < branches(); node = child(tree, node, rest)) ++masses[tree * nodes() + node];
      ++masses[tree * nodes() + node];
    }
  }
  window.clear();
}

}  // namespace weir::learning
