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

/// Maps an operand of a difference to the double `value / unit + offset`, which is rounded outwards.
struct DistanceScale {
  double unit = 1;
  double offset = 0;
  /// Outside these limits of `value / unit`, the difference may wrap around, so the end is unbounded.
  double least = -1e300;
  double most = 1e300;
};

struct RangeEnd {
  Expression value;  // of the side's own columns
  bool is_excluded = false;
  bool is_hashed = false;                      // it is only compared for equality
  bool is_pattern = false;                     // it stands for all strings that begin with its text before the first wildcard
  std::optional<DistanceScale> distance = {};  // set if it is an operand of a difference
  Expressions unbounded_if = {};               // conditions under which the comparison need not hold
  bool null_may_match = false;                 // the other side has such conditions
  Expressions other_keys = {};                 // the values of further equalities, which are hashed together with it
};

/// Not thread-safe.
class RangeEnds {
 public:
  RangeEnds(std::optional<RangeEnd> low, std::optional<RangeEnd> high);
  void open(const OperatorContext& task) { evaluator_.open(task); }

  /// Throws PermanentFailure as an Evaluator does.
  void assign(const Vectors& columns, std::size_t size) { values_ = evaluator_.evaluate(columns, size); }
  /// Empty if the row matches nothing because an end is NULL.
  std::optional<JoinInterval> of(std::size_t row) const;

 private:
  std::optional<RangeEnd> low_;
  std::optional<RangeEnd> high_;
  Evaluator evaluator_;
  Vectors values_;  // for each end that exists, its value, its other keys and its conditions
};

}  // namespace weir::rows
