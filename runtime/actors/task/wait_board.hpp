// A task that waits does not run, so it cannot count that time itself. It notes here what it begins to wait for, and a reader adds the
// wait that is still going on. The task's thread writes, any thread reads. Times are nanoseconds of the steady clock.
#pragma once

#include <cstdint>
#include <mutex>

#include <weir/dataflow/task_wait.hpp>

namespace weir {

/// How a task has spent the time in which it did not run. No value ever falls.
struct WaitTimes {
  std::uint64_t held_back_ns = 0;
  std::uint64_t idle_ns = 0;
  std::uint64_t refusing_ns = 0;
  std::uint64_t capacity_used_ns = 0;  // each moment counts by the share of its capacity that an asynchronous step used then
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
