// How much memory the state of a process's tasks may take together. Each table says what it holds, and hears whether it should give some up.
// Those with more than an equal share do so first. Any thread may use the budget; a holder belongs to one.
#pragma once

#include <atomic>
#include <cstdint>

namespace weir {

enum class Pressure : std::uint8_t {
  None,
  Some,    // rows should leave while the task goes on
  Urgent,  // before it does
};

class MemoryBudget {
 public:
  explicit MemoryBudget(std::uint64_t limit_bytes) : chosen_(limit_bytes), limit_(limit_bytes) {}

  std::uint64_t limit_bytes() const { return chosen_; }
  /// The process can spare so much more, or lacks so much. Rows give way to whatever else has grown, down to an eighth of their limit.
  void adapt(std::int64_t spare_bytes);
  /// Whether it lacks some, so that rows may not exceed their limit.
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
    std::uint64_t bytes_ = 0;  // that the budget knows of
  };

 private:
  bool is_large(std::uint64_t bytes) const { return bytes > chosen_ / 32; }

  std::uint64_t chosen_;
  std::atomic<std::uint64_t> limit_;  // for now
  std::atomic<bool> is_short_ = false;
  std::atomic<std::uint64_t> held_ = 0;
  std::atomic<std::uint32_t> holders_ = 0;
  std::atomic<std::uint32_t> large_holders_ = 0;
};

}  // namespace weir
