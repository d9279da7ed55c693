// Reads a join's condition as the overlap of two intervals: one that is computed from a stored row, and one from a probe.
//
//   condition                     stored a, probe b         stored b, probe a
//   a.x BETWEEN b.low AND b.high  [x, x] and [low, high]    [low, high] and [x, x]
//   a.x > b.average               [x, x] and (average, )    [average, average] and (, x)
//   a.x = b.home OR a.x = b.work  one pair of points for each alternative
//
// Every matching pair overlaps in some alternative. The reverse need not hold, so the join still tests its candidates.
#pragma once

#include <optional>

#include <weir/rows/evaluator.hpp>
#include <weir/rows/join_spec.hpp>

namespace weir::rows {

/// Both ends are included. They are the values of any type, mapped to integers in their order.
struct JoinInterval {
  static constexpr Int128 kHighest = ((Int128{1} << 126U) - 1) * 2 + 1;

  Int128 low = -kHighest - 1;
  Int128 high = kHighest;
};

/// Computes the intervals of one side's rows. Not thread-safe.
class RangeEnds {
 public:
  struct End {
    Expression value;  // of the side's own columns
    bool is_excluded = false;
    bool is_hashed = false;  // it is only compared for equality
  };

  RangeEnds(std::optional<End> low, std::optional<End> high);
  void open(const OperatorContext& task) { evaluator_.open(task); }

  /// Throws PermanentFailure as an Evaluator does.
  void assign(const Vectors& columns, std::size_t size) { values_ = evaluator_.evaluate(columns, size); }
  /// Empty if an end is NULL, so that the row matches nothing.
  std::optional<JoinInterval> of(std::size_t row) const;

 private:
  std::optional<End> low_;
  std::optional<End> high_;
  Evaluator evaluator_;
  Vectors values_;
};

struct JoinRanges {
  struct Alternative {
    RangeEnds stored;
    RangeEnds probe;
  };
  /// Empty if the condition has no such form.
  std::vector<Alternative> alternatives = {};
  /// Set if there is one alternative, in which stored rows are points: the probe's columns that the rest of the condition reads.
  std::optional<ColumnList> other_probe_columns = {};

  static JoinRanges of(const JoinSpec& spec, std::uint32_t stored_side);
};

}  // namespace weir::rows
