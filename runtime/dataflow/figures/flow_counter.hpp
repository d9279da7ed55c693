// Counts the records at one end of an edge, and estimates their bytes. Records within a process are not serialized, so the first batch, and
// the next batch after each want_size(), is encoded as a sample. Its record size applies until the next sample.
//
// Only the task's thread counts and requests samples; any thread may read.
#pragma once

#include <atomic>
#include <cstdint>

#include <weir/dataflow/batch.hpp>

namespace weir {

/// A counter with a single writer and any number of readers, which avoids atomic read-modify-write instructions.
class SoleCount {
 public:
  void add(std::uint64_t more) { count_.store(value() + more, std::memory_order_relaxed); }
  std::uint64_t value() const { return count_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> count_{0};
};

class FlowCounter {
 public:
  /// Call this before counting the batch's records.
  void see(const AnyBatch& batch) {
    if (wanted_) [[unlikely]]
      weigh(batch);
  }
  void count(std::size_t records) {
    records_.add(records);
    bytes_.add(records * record_bytes_);
  }
  /// Requests a new sample. Some requests are skipped after a large batch, so that at most a megabyte is encoded per request.
  void want_size();

  std::uint64_t records() const { return records_.value(); }
  std::uint64_t bytes() const { return bytes_.value(); }
  /// Call this only on the task's thread.
  std::uint64_t record_bytes() const { return record_bytes_; }

 private:
  void weigh(const AnyBatch& batch);

  SoleCount records_;
  SoleCount bytes_;
  std::uint64_t record_bytes_ = 0;
  std::size_t passes_ = 0;  // requests to skip
  bool wanted_ = true;
};

}  // namespace weir
