// An allocation beyond the process's memory limit fails the job, and the limit covers everything: state, batches, the buffers of connectors
// and checkpoints, and user code. The tasks therefore monitor it together, and act before it is reached:
//
//   10 %   is about what checkpoints in flight use (within_memory_limit)
//   12 %   is about what all batches use; batches of large records are shorter
//   25 %   is the most that sinks buffer together
//   80 %   spillable rows move to disk
//   88 %   sources wait, so that the records in flight can drain
//
// Throttling does not help against state that must stay in memory. If it has freed nothing for a while, sources resume until another 6 % is
// used, so a job that fits never stops for long. Thread-safe.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>

#include <weir/base/process_memory.hpp>

namespace weir {

/// The counter, among the metrics of a source, of the times that it has waited for memory.
inline constexpr const char* kMemoryWaitsMetric = "memory_waits";

class MemoryLimit {
 public:
  explicit MemoryLimit(std::function<MemoryInUse()> gauge);
  /// Null when the process has no limit.
  static std::shared_ptr<MemoryLimit> of_process();

  /// Measures the memory in use, unless that was done very recently. `now_ns` is from a steady clock.
  void look(std::int64_t now_ns) {
    if (now_ns >= next_look_ns_.load(std::memory_order_relaxed)) measure(now_ns);
  }
  /// Returns the bytes left before rows should spill to disk, which is negative beyond that point.
  std::int64_t spare_bytes() const { return spare_bytes_; }
  bool holds_sources() const { return holds_sources_; }

  /// Each buffering operator holds a claim and gets an equal share. So does each task, for its incoming batches.
  using Claim = std::shared_ptr<const bool>;
  Claim claim_buffer() const { return buffers_; }
  Claim claim_batches() const { return tasks_; }
  std::uint64_t buffer_share_bytes() const;
  std::uint64_t batches_share_bytes() const;

 private:
  void measure(std::int64_t now_ns);
  std::uint64_t percent(std::uint64_t share) const { return limit_bytes_ / 100 * share; }

  const std::function<MemoryInUse()> gauge_;
  std::atomic<std::uint64_t> limit_bytes_;  // changes as threads start and end
  const Claim buffers_ = std::make_shared<const bool>();
  const Claim tasks_ = std::make_shared<const bool>();
  std::atomic<std::int64_t> next_look_ns_ = 0;
  std::atomic<std::int64_t> spare_bytes_;
  std::atomic<bool> holds_sources_ = false;

  std::mutex mutex_;               // guards the following members
  std::uint64_t mark_bytes_ = 0;   // the usage at which sources wait, if it is above the default threshold
  std::uint64_t least_bytes_ = 0;  // the lowest usage since sources began to wait
  std::int64_t fell_ns_ = 0;       // when that minimum last fell
};

}  // namespace weir
