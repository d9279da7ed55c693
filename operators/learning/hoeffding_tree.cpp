#include <weir/operators/hoeffding_tree.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/result.hpp>

namespace weir::learning {
namespace {

constexpr double kImpossible = -std::numeric_limits<double>::infinity();

/// Returns the naive Bayes log-probability of each class, up to an additive constant.
std::span<double> bayes_scores(const TreeNode& leaf, const Features& features, std::span<double> room) {
  for (std::size_t label = 0; label < leaf.counts.size(); ++label) {
    const double count = leaf.counts[label];
    room[label] = count > 0 ? std::log(count) + leaf.statistics.log_likelihood(features, label) : kImpossible;
  }
  return room.first(leaf.counts.size());
}

/// Ties go to the class that was seen first.
std::size_t best_class(std::span<const double> scores) {
  return static_cast<std::size_t>(std::ranges::max_element(scores) - scores.begin());
}

void stop_growing(TreeNode& leaf) {
  leaf.growing = false;
  leaf.statistics = {};
}

}  // namespace

double Classification::probability_of(std::string_view wanted) const {
  const auto found = std::ranges::find(classes, wanted, &ClassProbability::label);
  return found == classes.end() ? 0 : found->probability;
}

HoeffdingTree::HoeffdingTree(const TreeOptions& settings) : options(settings) {
  require_between("grace_period", options.grace_period, 1, 1e9);
  require_chance("delta", options.delta);
  require_between("tau", options.tau, 0, 1);
  require_between("max_share_to_split", options.max_share_to_split, 0, 1);
  require_between("max_depth", options.max_depth, 1, 1000);
  require_between("max_nodes", options.max_nodes, 1, 1'000'000);
}

std::uint32_t HoeffdingTree::leaf_of(const Features& features) const {
  std::uint32_t at = 0;
  while (nodes[at].left != 0) {
    const SplitTest& test = nodes[at].test;
    const std::uint32_t left = nodes[at].left;
    bool right = nodes[left].weight < nodes[left + 1].weight;
    if (test.feature < count.numbers) {
      if (const double number = features.numbers[test.feature]; is_present(number)) right = number > test.threshold;
    } else if (const Category category = features.categories[test.feature - count.numbers]; category != kNoCategory) {
      right = category != test.category;
    }
    at = right ? left + 1 : left;
  }
  return at;
}

Classification HoeffdingTree::predict(const Features& features) const {
  count.check(features);
  if (nodes.empty()) return {};
  const TreeNode& leaf = nodes[leaf_of(features)];
  std::array<double, kMostClasses> room;
  std::span<const double> shares = leaf.counts;
  if (leaf.growing && leaf.bayes_right >= leaf.majority_right) {
    const std::span<double> scores = bayes_scores(leaf, features, room);
    double highest = -std::numeric_limits<double>::infinity();
    for (const double score : scores) highest = std::max(highest, score);
    for (double& score : scores) score = std::exp(score - highest);
    shares = scores;
  }
  const double total = total_of(shares);
  Classification result;
  result.classes.reserve(classes.size());
  for (std::size_t label = 0; label < classes.size(); ++label) {
    result.classes.push_back({classes[label], label < shares.size() ? shares[label] / total : 0});
  }
  std::ranges::sort(result.classes, [](const ClassProbability& a, const ClassProbability& b) {
    return a.probability != b.probability ? a.probability > b.probability : a.label < b.label;
  });
  return result;
}

std::size_t HoeffdingTree::class_number(std::string_view label) {
  const auto number = static_cast<std::size_t>(std::ranges::find(classes, label) - classes.begin());
  if (number == kMostClasses) {
    throw PermanentFailure(
        "a Hoeffding tree has seen too many distinct labels; to predict a number, use a linear regression. The limit is " +
        std::to_string(kMostClasses));
  }
  if (number == classes.size()) classes.emplace_back(label);
  return number;
}

void HoeffdingTree::watch_errors(const Features& features, std::string_view label) {
  if (nodes.empty()) return;
  const std::optional<double> before = errors.mean();
  const Drift drift = errors.update(predict(features).classes.front().label == label ? 0 : 1);
  if (!drift.detected || drift.mean <= before) return;
  nodes.clear();
  ++restarts;
}

void HoeffdingTree::learn(const Features& features, std::string_view label) {
  count.settle(features);
  if (options.restart_on_drift) watch_errors(features, label);
  if (nodes.empty()) nodes.emplace_back();
  const std::size_t number = class_number(label);
  const std::uint32_t at = leaf_of(features);
  TreeNode& leaf = nodes[at];
  if (leaf.growing) {
    std::array<double, kMostClasses> room;
    if (leaf.counts.empty() || best_class(leaf.counts) == number) leaf.majority_right += 1;
    if (!leaf.counts.empty() && best_class(bayes_scores(leaf, features, room)) == number) leaf.bayes_right += 1;
    leaf.statistics.add(features, number);
  }
  count_class(leaf.counts, number);
  for (std::uint32_t node = at; node != 0; node = nodes[node].parent) nodes[node].weight += 1;
  if (!leaf.growing || leaf.depth >= options.max_depth) return;
  const double weight = total_of(leaf.counts);
  if (weight - leaf.tried_at < options.grace_period) return;
  leaf.tried_at = weight;
  if (nodes.size() + 2 <= options.max_nodes) try_split(at);
}

void HoeffdingTree::try_split(std::uint32_t leaf) {
  TreeNode& node = nodes[leaf];
  const auto present = std::ranges::count_if(node.counts, [](double weight) { return weight > 0; });
  if (present < 2) return;
  const double weight = total_of(node.counts);
  if (std::ranges::max(node.counts) / weight > options.max_share_to_split) return stop_growing(node);

  SplitCandidate best;
  double second_gain = kImpossible;
  for (std::uint32_t feature = 0; feature < count.numbers + count.categories; ++feature) {
    SplitCandidate candidate = node.statistics.best_split(feature, count, node.counts);
    if (candidate.gain >= best.gain) std::swap(best, candidate);
    second_gain = std::max(second_gain, candidate.gain);
  }
  const double range = std::log2(static_cast<double>(present));
  const double bound = std::sqrt(range * range * std::log(1 / options.delta) / (2 * weight));
  if (best.gain == kImpossible) {
    if (bound < options.tau) stop_growing(node);
  } else if (best.gain - second_gain > bound || bound < options.tau) {
    split(leaf, std::move(best));
  }
}

void HoeffdingTree::split(std::uint32_t leaf, SplitCandidate candidate) {
  const auto left = static_cast<std::uint32_t>(nodes.size());
  for (ClassCounts& side : candidate.sides) {
    const double weight = total_of(side);
    nodes.push_back({.parent = leaf, .depth = nodes[leaf].depth + 1, .weight = weight, .counts = std::move(side), .tried_at = weight});
  }
  nodes[leaf].left = left;
  nodes[leaf].test = candidate.test;
  stop_growing(nodes[leaf]);
}

}  // namespace weir::learning
