// What a leaf of a Hoeffding tree remembers of its records: for each class, a normal distribution of each number (Pfahringer, Holmes and
// Kirkby, "Handling numeric attributes in Hoeffding trees", 2008) and a count of each category. That is enough to predict by naive Bayes,
// and to estimate what a split would gain. Classes are numbers from 0; features are numbered with the numbers first.
//
//   stored := bell* tally*                              bells: class after class, one for each number
//   bell := count mean squares least most log_peak      tally := count* (category count*)*      counts: by class
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <vector>

#include <weir/operators/features.hpp>

namespace weir::learning {

/// Weights by class. Classes beyond the end have 0.
using ClassCounts = std::vector<double>;

/// The number of categories per feature that a leaf tracks. It never splits on a category that appears after this limit is reached.
inline constexpr std::size_t kCategoriesPerLeaf = 1024;

struct BellCurve {
  double count = 0;
  double mean = 0;
  double squares = 0;  // the sum of squared deviations from the mean
  double least = 0;
  double most = 0;
  double log_peak = 0;  // the logarithm of the density at the mean, once numbers have varied

  friend bool operator==(const BellCurve&, const BellCurve&) = default;
};
WEIR_LAZY_RECORD(BellCurve, count, mean, squares, least, most, log_peak);

struct CategoryTally {
  ClassCounts all;
  std::map<Category, ClassCounts> each;

  friend bool operator==(const CategoryTally&, const CategoryTally&) = default;
};
WEIR_LAZY_RECORD(CategoryTally, all, each);

/// Sends a record left if its number is at most `threshold`, or if its category is `category`.
struct SplitTest {
  std::uint32_t feature = 0;
  double threshold = 0;
  Category category = kNoCategory;

  friend bool operator==(const SplitTest&, const SplitTest&) = default;
};
WEIR_LAZY_RECORD(SplitTest, feature, threshold, category);

struct SplitCandidate {
  double gain = -std::numeric_limits<double>::infinity();  // information gain in bits; the default means no split is possible
  SplitTest test = {};
  std::array<ClassCounts, 2> sides = {};
};

struct LeafStatistics {
  void add(const Features& features, std::size_t label);
  /// Returns the log-likelihood of the features given a class. Features without statistics for that class are ignored.
  double log_likelihood(const Features& features, std::size_t label) const;
  /// Returns the best split on one feature for a leaf with these class counts.
  SplitCandidate best_split(std::uint32_t feature, const FeatureCount& count, const ClassCounts& counts) const;

  std::vector<BellCurve> bells;
  std::vector<CategoryTally> tallies;

  friend bool operator==(const LeafStatistics&, const LeafStatistics&) = default;
};
WEIR_LAZY_RECORD(LeafStatistics, bells, tallies);

double total_of(std::span<const double> counts);
void count_class(ClassCounts& counts, std::size_t label);

}  // namespace weir::learning
