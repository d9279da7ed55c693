// Counts the records at one end of an edge, and estimates their bytes. Records within a process are not encoded, so their size is not
// known. The first batch is encoded once, and so is the next whenever somebody asks; its size stands for all records until the next.
//
// The task's thread counts and asks; any thread reads.
#pragma once

#include <atomic>
#include <cstdint>

#include <weir/dataflow/batch.hpp>

namespace weir {

/// A count that one thread raises and any reads, without the cost of a locked bus.
class SoleCount {
 public:
  void add(std::uint64_t more) { count_.store(value() + more, std::memory_order_relaxed); }
  std::uint64_t value() const { return count_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> count_{0};
};

class FlowCounter {
 public:
  /// Comes before the batch's records are counted.
  void see(const AnyBatch& batch) {
    if (wanted_) [[unlikely]]
      weigh(batch);
  }
  void count(std::size_t records) {
    records_.add(records);
    bytes_.add(records * record_bytes_);
  }
  /// After a large batch some requests are passed over, so that at most a megabyte is encoded for each.
  void want_size();

  std::uint64_t records() const { return records_.value(); }
  std::uint64_t bytes() const { return bytes_.value(); }
  /// In the task's thread.
  std::uint64_t record_bytes() const { return record_bytes_; }

 private:
  void weigh(const AnyBatch& batch);

  SoleCount records_;
  SoleCount bytes_;
  std::uint64_t record_bytes_ = 0;
  std::size_t passes_ = 0;  // requests to pass over
  bool wanted_ = true;
};

}  // namespace weir
