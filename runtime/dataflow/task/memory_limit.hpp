// An allocation beyond the process's limit fails the job, and the limit counts everything: state, batches, the buffers of connectors and
// checkpoints, and what users' functions keep. So the tasks watch it together, and act before it is reached:
//
//   10 %   is about what checkpoints take on their way (within_memory_limit)
//   12 %   is about what batches take together: those of large records have fewer
//   25 %   is the most that sinks buffer together
//   80 %   rows that may go to disk do so
//   88 %   sources wait, so that what is under way can drain
//
// Waiting does not help against state that must stay in memory. When it has freed nothing for a while, sources go on until 6 % more
// are taken, so a job that fits never stops for long. Any thread.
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

  /// Measures, unless that was done a moment ago. The time is that of a steady clock.
  void look(std::int64_t now_ns) {
    if (now_ns >= next_look_ns_.load(std::memory_order_relaxed)) measure(now_ns);
  }
  /// Until rows should go to disk; negative beyond that.
  std::int64_t spare_bytes() const { return spare_bytes_; }
  bool holds_sources() const { return holds_sources_; }

  /// Each operator that buffers holds a claim, and gets an equal share. So does each task, for the batches on their way to it.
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

  std::mutex mutex_;               // for the rest
  std::uint64_t mark_bytes_ = 0;   // from which sources wait, if that is above the usual
  std::uint64_t least_bytes_ = 0;  // since they do
  std::int64_t fell_ns_ = 0;       // when that last fell
};

}  // namespace weir
