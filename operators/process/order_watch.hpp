// A process function gets records as they arrive. Where several tasks read files that follow each other in time, those of one key arrive
// hours out of order, and a function that pairs them gives wrong results. Only its author knows whether it does, so this says once that
// it happens. It looks at one record a batch. One thread.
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
  Origin origin_;  // of the batch with that time
  bool warned_ = false;
};

}  // namespace weir
