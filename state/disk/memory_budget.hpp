// The memory limit for the state of all tasks in a process. Each table reports its usage and learns whether it should release memory;
// tables with more than an equal share release first. The budget is thread-safe, but each Holder belongs to one thread.
#pragma once

#include <atomic>
#include <cstdint>

namespace weir {

enum class Pressure : std::uint8_t {
  None,
  Some,    // evict rows while the task continues
  Urgent,  // evict rows before the task continues
};

class MemoryBudget {
 public:
  explicit MemoryBudget(std::uint64_t limit_bytes) : chosen_(limit_bytes), limit_(limit_bytes) {}

  std::uint64_t limit_bytes() const { return chosen_; }
  /// Adjusts the limit by the process's spare memory, which is negative in a shortage. The limit can shrink to an eighth.
  void adapt(std::int64_t spare_bytes);
  /// True if the process is short of memory, so that rows must not exceed their limit.
  bool is_short() const { return is_short_; }

  class Holder {
   public:
    explicit Holder(MemoryBudget& budget) : budget_(budget) { ++budget_.holders_; }
    ~Holder();
    Holder(const Holder&) = delete;
    Holder& operator=(const Holder&) = delete;

    Pressure hold(std::uint64_t bytes);

   private:
    MemoryBudget& budget_;
    std::uint64_t bytes_ = 0;  // as last reported to the budget
  };

 private:
  bool is_large(std::uint64_t bytes) const { return bytes > chosen_ / 32; }

  std::uint64_t chosen_;
  std::atomic<std::uint64_t> limit_;  // the current limit, after adapt()
  std::atomic<bool> is_short_ = false;
  std::atomic<std::uint64_t> held_ = 0;
  std::atomic<std::uint32_t> holders_ = 0;
  std::atomic<std::uint32_t> large_holders_ = 0;
};

}  // namespace weir
