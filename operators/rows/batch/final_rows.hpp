// Batch operators rely on the end of their input: they forget rows, and retract nothing. A job that is resumed after its input has grown
// breaks that assumption, and must fail instead of giving a wrong result.
#pragma once

#include <cstdint>
#include <tuple>
#include <vector>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// Passes on a stream that has signs but only insertions as an append-only stream of type `output`. It has no state.
OperatorFactory assume_append_only(RowTypePtr output);

/// Remembers in the state that an input has ended. It does so by key group, since the tasks of a checkpoint are not equally far.
//
//   union := (first group, end group)*
class InputEnd {
 public:
  /// Declares its state. `partitioned_by` are the columns by which the input is hash-partitioned.
  void open(OperatorState& state, const std::string& name, ColumnList partitioned_by);
  /// Call it from the Operator function of the same name.
  void catch_up();
  void reach();
  /// Returns true if it was reached, for some key group, before the job was restored.
  bool was_reached() const { return !ended_groups_.empty(); }
  /// Throws PermanentFailure if the input had ended for one of the rows.
  void check(const RowBatch& batch) const;

 private:
  ColumnList partitioned_by_;
  KeyOwnership ownership_;
  std::vector<std::tuple<std::uint32_t, std::uint32_t>>* ranges_ = nullptr;
  std::vector<bool> ended_groups_;  // in the restored checkpoint; empty if there is none
  bool is_reached_ = false;
};

}  // namespace weir::rows
