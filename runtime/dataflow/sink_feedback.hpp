// What a keyed sink reports to the operator that wraps it and holds its changes back (net_changes/README.md). Thread-safe.
#pragma once

#include <atomic>
#include <memory>

namespace weir {

struct SinkFeedback {
  /// The target has constraints between rows, which may hold only if every write is applied in its order.
  std::atomic<bool> needs_history = false;
  /// A full sink still accepts batches, so that barriers get through, but held changes should stay where they can spill. The sink sets
  /// this, and the wrapper clears it.
  std::atomic<bool> was_full = false;
};

/// Owned by the task and by the sink's thread.
using SinkFeedbackPtr = std::shared_ptr<SinkFeedback>;

}  // namespace weir
