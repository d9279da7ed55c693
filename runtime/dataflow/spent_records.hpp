// Freeing a string on a different core than the one that allocated it is several times as expensive, because its cache lines move between
// the cores. The sender of a batch therefore keeps a reference to the records, and frees them once the receiver is done. It holds at most a
// few batches. Not thread-safe.
#pragma once

#include <weir/base/fifo.hpp>
#include <weir/dataflow/batch.hpp>

namespace weir {

class SpentRecords {
 public:
  void hold(AnyBatch& batch) {
    constexpr std::size_t kLeastRecords = 64;  // fewer are not worth a shared vector
    free_spent();
    if (auto records = batch.size() >= kLeastRecords ? batch.hold() : nullptr) held_.push_back(std::move(records));
  }

  void free_spent() {
    constexpr std::size_t kMostBatches = 32;  // more than are in flight to a receiver that keeps up
    while (!held_.empty() && (held_.front().use_count() == 1 || held_.size() >= kMostBatches)) held_.pop_front();
  }

 private:
  Fifo<std::shared_ptr<const void>> held_;  // shared with the batches that contain these records
};

}  // namespace weir
