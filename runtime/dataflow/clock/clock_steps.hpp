// Derives a task's monotonic clock (operator_clock.hpp) from the wall clock. The machine's steady clock only reveals the steps, which are
// then subtracted. So the two clocks of a task agree to the millisecond until the first step. Pure.
#pragma once

#include <weir/base/time.hpp>

namespace weir {

/// One moment on both clocks of a task.
struct TaskTime {
  ProcessingTime monotonic;
  ProcessingTime wall;
};

/// Implemented by a TaskEnvironment whose wall clock can step. Its now() and wake_at() use the monotonic clock.
class TaskClocks {
 public:
  virtual ~TaskClocks() = default;
  virtual TaskTime time() const = 0;
};

class ClockSteps {
 public:
  static constexpr Duration kSmallestStep{20};  // well above the error of reading two clocks in whole milliseconds

  /// `offset` is the wall clock minus the steady clock.
  explicit ClockSteps(Duration offset) : first_offset_(offset), offset_(offset) {}

  /// Returns the step since the last one that was returned, or zero.
  Duration observe(Duration offset) {
    const Duration step = offset - offset_;
    if (std::chrono::abs(step) < kSmallestStep) return Duration(0);
    offset_ = offset;
    return step;
  }
  TaskTime time_at(ProcessingTime wall) const { return {wall + (first_offset_ - offset_), wall}; }

 private:
  Duration first_offset_;
  Duration offset_;
};

}  // namespace weir
