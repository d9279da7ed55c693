// Another job may start from a savepoint while this one goes on, or after its files were taken away. So what an operator keeps open over
// checkpoints, such as a file that more rows are to come to, must not be part of a savepoint. A task gives this to its operators beside
// OperatorContext; whoever has nothing of the kind need not know it.
#pragma once

#include <weir/dataflow/downstream.hpp>

namespace weir {

class SnapshotContext {
 public:
  virtual ~SnapshotContext() = default;

  /// Within before_snapshot: whether the checkpoint is a savepoint.
  virtual bool is_savepoint() const = 0;
  /// Whether input is acknowledged although the checkpoint is temporary, so that a sink must publish all its rows with it.
  virtual bool flushes() const { return false; }
  /// Within before_snapshot: the sink cannot do that this time, so the input is acknowledged with a later checkpoint.
  virtual void postpone_flush() {}
  virtual Downstream downstream() const { return {}; }
};

}  // namespace weir
