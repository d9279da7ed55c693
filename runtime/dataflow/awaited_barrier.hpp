// The barrier of a savepoint or of a live change cannot overtake queued batches, so an operator that refuses input delays it. An operator
// that keeps its pending records in state can accept more of them until the barrier has arrived.
#pragma once

#include <weir/dataflow/operator.hpp>

namespace weir {

/// Implemented by a task's contexts.
class AwaitedBarrier {
 public:
  virtual ~AwaitedBarrier() = default;
  /// True from the trigger of such a checkpoint until its barrier has reached the operator.
  virtual bool awaits_aligned_barrier() const = 0;
};

}  // namespace weir
