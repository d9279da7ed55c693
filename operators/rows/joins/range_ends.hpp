// Computes the intervals of one side's rows for the ordered index of a join (join_ranges.hpp).
#pragma once

#include <optional>

#include <weir/rows/evaluator.hpp>

namespace weir::rows {

/// Both ends are included. They are the values of any type, mapped to integers in their order.
struct JoinInterval {
  static constexpr Int128 kHighest = ((Int128{1} << 126U) - 1) * 2 + 1;

  Int128 low = -kHighest - 1;
  Int128 high = kHighest;
};

/// Visits the entries whose intervals overlap `range`, until visit(entry) returns false. The SummaryTree must be ordered by
/// entry.range.low, and its summary must be the greatest entry.range.high.
template <class Tree, class Visit>
void search_overlapping(const Tree& tree, const JoinInterval& range, const Visit& visit) {
  tree.search([&](Int128 highest) { return highest >= range.low; },
              [&](const auto& entry) { return entry.range.low <= range.high && visit(entry); });
}

/// Maps an operand of a difference to the double `value / unit + offset`, which is rounded outwards.
struct DistanceScale {
  static constexpr double kFloatError = 1e-6;  // relative; a difference of FLOAT values is rounded
  static constexpr double kLargest = 1e300;    // sums of a few such numbers are finite

  double unit = 1;
  double offset = 0;
  /// Outside these limits of `value / unit`, the difference may overflow, so the end is unbounded.
  double least = -kLargest;
  double most = kLargest;
};

/// An allowed difference that a row supplies. It moves the end outwards by `value * factor`.
struct DistanceMargin {
  Expression value;
  double factor = 1;
};

/// All expressions are over the side's own columns.
struct RangeEnd {
  Expression value;
  bool is_excluded = false;
  bool is_hashed = false;                      // it is only compared for equality
  bool is_pattern = false;                     // it stands for all strings that begin with its text before the first wildcard
  std::optional<DistanceScale> distance = {};  // set if it is an operand of a difference
  std::optional<DistanceMargin> margin = {};   // only with `distance`
  Expressions unbounded_if = {};               // conditions under which the comparison need not hold
  bool null_may_match = false;                 // the other side has such conditions, or NULL equals NULL
  Expressions guards = {};                     // conditions of a match, without which the value might fail

  bool may_fail() const;
};

/// Not thread-safe.
class RangeEnds {
 public:
  /// `keys` are the values of equalities. Each combination of them gets a part of the integers, within which the ends lie.
  RangeEnds(std::optional<RangeEnd> low, std::optional<RangeEnd> high, std::vector<RangeEnd> keys = {});
  void open(const OperatorContext& task) { evaluator_.open(task); }

  /// Throws PermanentFailure as an Evaluator does.
  void assign(const Vectors& columns, std::size_t size) { values_ = evaluator_.evaluate(columns, size); }
  /// Empty if the row matches nothing because an end or a key is NULL.
  std::optional<JoinInterval> of(std::size_t row) const;

 private:
  std::optional<RangeEnd> low_;
  std::optional<RangeEnd> high_;
  std::vector<RangeEnd> keys_;
  Evaluator evaluator_;
  Vectors values_;  // for each end that exists and then for each key: its value, its margin if it has one, and its `unbounded_if`
};

}  // namespace weir::rows
