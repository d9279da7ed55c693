// Warns once if records arrive far out of order. A process function receives records in arrival order. If several tasks read files that
// cover consecutive periods, the records of a key can arrive hours out of order, and a function that pairs them gives wrong results. Only
// its author knows whether order matters, so this is a warning. It samples one record per batch. Not thread-safe.
#pragma once

#include <string>

#include <weir/dataflow/batch.hpp>

namespace weir {

class OrderWatch {
 public:
  /// Warns when a batch is far behind one of another split that came before it.
  void see(const AnyBatch& batch, const std::string& operator_name);

 private:
  EventTime greatest_ = EventTime::min();
  Origin origin_;  // the origin of the batch with that time
  bool warned_ = false;
};

}  // namespace weir
