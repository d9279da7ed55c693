// A string that one core allocates and another frees costs several times as much: its memory travels to the other core and back, also if
// nobody has read it there. So whoever hands a batch to another thread holds on to its records, and frees them when that thread is done.
// It holds a few batches at most. One thread at a time.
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
  Fifo<std::shared_ptr<const void>> held_;  // with the batches that have these records
};

}  // namespace weir
