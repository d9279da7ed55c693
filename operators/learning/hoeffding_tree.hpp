// A decision tree that grows from a stream (Domingos and Hulten, "Mining high-speed data streams", 2000). A leaf splits once Hoeffding's
// bound says that its best feature would stay the best with any number of further records. A leaf predicts by naive Bayes or by its
// majority, whichever was right more often (Holmes, Kirkby and Pfahringer, "Stress-testing Hoeffding trees", 2005).
//
// All splits are binary, including categorical ones. A record that lacks the split's feature follows the branch that most records took.
//
//   stored := version options count class* node* errors restarts       the root first; the right child follows the left one
//   node := parent left test depth weight growing counts tried_at majority_right bayes_right statistics       left is 0 in a leaf
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/operators/adwin.hpp>
#include <weir/operators/leaf_statistics.hpp>
#include <weir/operators/learner_settings.hpp>

namespace weir::learning {

/// Exceeding this limit fails the job, because the label is then probably a number or an id rather than a class.
inline constexpr std::size_t kMostClasses = 256;

struct TreeOptions {
  std::uint32_t grace_period = 200;  // the number of records that a leaf sees between split attempts
  double delta = 1e-7;               // the accepted probability of a wrong split
  double tau = 0.05;                 // features whose gains differ by less are taken as equal
  double max_share_to_split = 0.99;  // a leaf stops growing for good when one class has a greater share. For rare classes, set 1
  std::uint32_t max_depth = 100;
  std::uint32_t max_nodes = 10'000;  // at this size leaves stop splitting, but continue to learn
  bool restart_on_drift = false;     // whether the tree is reset when ADWIN detects that its error rate has risen

  friend bool operator==(const TreeOptions&, const TreeOptions&) = default;
};
WEIR_LAZY_RECORD(TreeOptions, grace_period, delta, tau, max_share_to_split, max_depth, max_nodes, restart_on_drift);

struct ClassProbability {
  std::string label;
  double probability = 0;

  friend bool operator==(const ClassProbability&, const ClassProbability&) = default;
};
WEIR_LAZY_RECORD(ClassProbability, label, probability);

struct Classification {
  /// Empty before anything is learned.
  std::optional<std::string> label() const { return classes.empty() ? std::nullopt : std::optional(classes.front().label); }
  double probability_of(std::string_view wanted) const;

  std::vector<ClassProbability> classes;  // all known classes, by descending probability and then by label

  friend bool operator==(const Classification&, const Classification&) = default;
};
WEIR_LAZY_RECORD(Classification, classes);

struct TreeNode {
  std::uint32_t parent = 0;
  std::uint32_t left = 0;
  SplitTest test = {};
  std::uint32_t depth = 0;
  double weight = 0;  // the number of records that reached this node
  bool growing = true;
  ClassCounts counts = {};
  double tried_at = 0;  // the weight at the last split attempt
  double majority_right = 0;
  double bayes_right = 0;
  LeafStatistics statistics = {};

  friend bool operator==(const TreeNode&, const TreeNode&) = default;
};
WEIR_LAZY_RECORD(TreeNode, parent, left, test, depth, weight, growing, counts, tried_at, majority_right, bayes_right, statistics);

struct HoeffdingTree {
  using Input = Features;
  using Label = std::string;
  using Prediction = Classification;
  static constexpr std::string_view kName = "hoeffding tree";

  HoeffdingTree() = default;
  explicit HoeffdingTree(const TreeOptions& settings);

  Classification predict(const Features& features) const;
  void learn(const Features& features, std::string_view label);

  std::uint8_t version = kStoredVersion;
  TreeOptions options;
  FeatureCount count;
  std::vector<std::string> classes;  // in order of first appearance
  std::vector<TreeNode> nodes;
  Adwin errors;  // with restart_on_drift: 1 for a wrong prediction, 0 for a right one
  std::int64_t restarts = 0;

  friend bool operator==(const HoeffdingTree&, const HoeffdingTree&) = default;

 private:
  std::size_t class_number(std::string_view label);
  std::uint32_t leaf_of(const Features& features) const;
  void watch_errors(const Features& features, std::string_view label);
  void try_split(std::uint32_t leaf);
  void split(std::uint32_t leaf, SplitCandidate candidate);
};
WEIR_LAZY_RECORD(HoeffdingTree, version, options, count, classes, nodes, errors, restarts);

}  // namespace weir::learning
