#include <weir/operators/leaf_statistics.hpp>

#include <algorithm>
#include <numbers>
#include <numeric>
#include <utility>

namespace weir::learning {
namespace {

constexpr int kThresholds = 10;         // tried for each number, evenly spaced
constexpr double kSmallestSide = 0.01;  // the minimum fraction of the records on each side of a split

double variance_of(const BellCurve& bell) { return bell.squares / (bell.count - 1); }
bool has_varied(const BellCurve& bell) { return bell.squares > 1e-290; }

void add_to_bell(BellCurve& bell, double number) {
  bell.least = bell.count == 0 ? number : std::min(bell.least, number);
  bell.most = bell.count == 0 ? number : std::max(bell.most, number);
  const double step = number - bell.mean;
  bell.count += 1;
  bell.mean += 1 / bell.count * step;  // rounds as River does: the last bit of a count can move a split by a record
  bell.squares += step * (number - bell.mean);
  if (has_varied(bell)) bell.log_peak = -std::log(2 * std::numbers::pi * variance_of(bell)) / 2;
}

/// An estimate of how many numbers were at most `threshold`.
double count_up_to(const BellCurve& bell, double threshold) {
  if (bell.count == 0 || threshold < bell.least) return 0;
  if (threshold >= bell.most || !has_varied(bell)) return bell.count;
  return bell.count * (1 + std::erf((threshold - bell.mean) / std::sqrt(variance_of(bell)) / std::numbers::sqrt2)) / 2;
}

double entropy_of(const ClassCounts& counts) {
  const double total = total_of(counts);
  double bits = 0;
  for (const double count : counts) bits -= count > 0 ? count * std::log2(count) : 0;
  return total > 0 ? (bits + total * std::log2(total)) / total : 0;
}

/// Replaces `best` by `other` if that gains more.
void keep_better(SplitCandidate& best, SplitCandidate& other, double entropy_before) {
  const double left = total_of(other.sides[0]);
  const double right = total_of(other.sides[1]);
  if (!(std::min(left, right) / (left + right) > kSmallestSide)) return;
  other.gain = entropy_before - (left * entropy_of(other.sides[0]) + right * entropy_of(other.sides[1])) / (left + right);
  if (other.gain > best.gain) best = other;
}

SplitCandidate best_threshold(std::span<const BellCurve> bells, std::uint32_t feature, std::size_t numbers, double entropy) {
  const std::size_t classes = bells.size() / numbers;
  double least = std::numeric_limits<double>::infinity();
  double most = -least;
  for (std::size_t label = 0; label < classes; ++label) {
    const BellCurve& bell = bells[label * numbers + feature];
    if (bell.count == 0) continue;
    least = std::min(least, bell.least);
    most = std::max(most, bell.most);
  }
  SplitCandidate best;
  SplitCandidate tried{.sides = {ClassCounts(classes), ClassCounts(classes)}};
  for (int step = 1; step <= kThresholds && least < most; ++step) {
    tried.test = {feature, least + (most - least) / (kThresholds + 1) * step};
    for (std::size_t label = 0; label < classes; ++label) {
      const BellCurve& bell = bells[label * numbers + feature];
      tried.sides[0][label] = count_up_to(bell, tried.test.threshold);
      tried.sides[1][label] = bell.count - tried.sides[0][label];
    }
    keep_better(best, tried, entropy);
  }
  return best;
}

SplitCandidate best_category(const CategoryTally& tally, std::uint32_t feature, double entropy) {
  SplitCandidate best;
  SplitCandidate tried;
  for (const auto& [category, counts] : tally.each) {
    tried.test = {feature, 0, category};
    tried.sides[0] = counts;
    tried.sides[1] = tally.all;
    for (std::size_t label = 0; label < counts.size(); ++label) tried.sides[1][label] -= counts[label];
    keep_better(best, tried, entropy);
  }
  return best;
}

}  // namespace

double total_of(std::span<const double> counts) { return std::accumulate(counts.begin(), counts.end(), 0.0); }

void count_class(ClassCounts& counts, std::size_t label) {
  if (counts.size() <= label) counts.resize(label + 1);
  counts[label] += 1;
}

void LeafStatistics::add(const Features& features, std::size_t label) {
  const std::size_t numbers = features.numbers.size();
  if (bells.size() < (label + 1) * numbers) bells.resize((label + 1) * numbers);
  for (std::size_t i = 0; i < numbers; ++i) {
    if (is_present(features.numbers[i])) add_to_bell(bells[label * numbers + i], features.numbers[i]);
  }
  tallies.resize(features.categories.size());
  for (std::size_t i = 0; i < tallies.size(); ++i) {
    const Category category = features.categories[i];
    if (category == kNoCategory) continue;
    count_class(tallies[i].all, label);
    if (tallies[i].each.size() < kCategoriesPerLeaf || tallies[i].each.contains(category)) count_class(tallies[i].each[category], label);
  }
}

double LeafStatistics::log_likelihood(const Features& features, std::size_t label) const {
  const std::size_t numbers = features.numbers.size();
  double sum = 0;
  for (std::size_t i = 0; i < numbers && label * numbers < bells.size(); ++i) {
    const BellCurve& bell = bells[label * numbers + i];
    if (!is_present(features.numbers[i]) || !has_varied(bell)) continue;
    const double distance = features.numbers[i] - bell.mean;
    sum += bell.log_peak - std::min(distance * distance * (bell.count - 1) / (2 * bell.squares), 1e300);
  }
  for (std::size_t i = 0; i < tallies.size(); ++i) {
    const auto found = tallies[i].each.find(features.categories[i]);
    if (found == tallies[i].each.end() || label >= found->second.size() || found->second[label] == 0) continue;
    sum += std::log(found->second[label] / tallies[i].all[label]);
  }
  return sum;
}

SplitCandidate LeafStatistics::best_split(std::uint32_t feature, const FeatureCount& count, const ClassCounts& counts) const {
  const double entropy = entropy_of(counts);
  return feature < count.numbers ? best_threshold(bells, feature, count.numbers, entropy)
                                 : best_category(tallies[feature - count.numbers], feature, entropy);
}

}  // namespace weir::learning
