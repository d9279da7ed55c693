// Reduces a run of changes to its net effect, as differential dataflow does: an insertion that is retracted again is dropped, so that many
// updates of a row become one. The remaining insertions keep their order.
#pragma once

#include <weir/dataflow/mini_batch.hpp>
#include <weir/dataflow/operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {

/// A remaining retraction moves directly before the next insertion with the same `key`. That must include the columns of all unique keys of
/// the rows, or one of them might have two rows in between.
MiniBatchInput consolidated_input(std::uint32_t input, ColumnList key);

/// An operator that knows its best batch size implements this; see MiniBatchInput::wanted_records.
class BatchSizeAdvice {
 public:
  virtual ~BatchSizeAdvice() = default;
  virtual std::size_t wanted_records() const = 0;
};

/// Makes an operator ask its task for mini-batches.
OperatorFactory with_mini_batches(OperatorFactory make, std::vector<MiniBatchInput> inputs);

}  // namespace weir::rows
