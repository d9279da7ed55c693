// Accounts for the time that a task spends waiting. A waiting task cannot count that time itself, so it records when each wait starts, and
// readers add the wait in progress. The task's thread writes, and any thread may read. Times are nanoseconds of the steady clock.
#pragma once

#include <cstdint>
#include <mutex>

#include <weir/dataflow/task_wait.hpp>

namespace weir {

/// The time during which a task was not running, by cause. All values are monotonic.
struct WaitTimes {
  std::uint64_t held_back_ns = 0;
  std::uint64_t idle_ns = 0;
  std::uint64_t refusing_ns = 0;
  std::uint64_t capacity_used_ns = 0;  // time weighted by the share of an asynchronous operator's capacity in use
};

class WaitBoard {
 public:
  /// From `now_ns` on the task is in this state.
  void note(std::int64_t now_ns, TaskWait wait, double capacity_in_use);
  WaitTimes look(std::int64_t now_ns);

 private:
  void count_until(std::int64_t now_ns);

  std::mutex mutex_;
  WaitTimes times_;
  std::int64_t counted_ns_ = 0;
  TaskWait wait_ = TaskWait::Nothing;
  double capacity_in_use_ = 0;
};

}  // namespace weir
