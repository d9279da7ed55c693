// An operator's clock (operator_clock.hpp) and its pending wake-up.
//
// A request on the wall clock may mean a time of day, or a delay that was added to now(). So it has a deadline on each clock, and the two
// differ only after a step. After a step forward, the wall clock's deadline wakes the operator. After a step back, the operator is woken
// when the delay has passed, and again when the wall clock reaches the time. Belongs to one task.
#pragma once

#include <optional>

#include <weir/dataflow/clock_steps.hpp>
#include <weir/dataflow/task_environment.hpp>

namespace weir {

class OperatorTimer {
 public:
  explicit OperatorTimer(TaskEnvironment& environment)
      : environment_(environment), clocks_(dynamic_cast<const TaskClocks*>(&environment)) {}

  void use_monotonic_clock() { is_monotonic_ = true; }
  ProcessingTime now() const { return own(time()); }
  ProcessingTime wall_time() const { return time().wall; }

  /// The earliest request counts.
  void wake_at(ProcessingTime due);
  /// Makes the operator due at once, without an alarm.
  void repeat();
  /// Returns whether the operator is due. Otherwise renews its alarm, if it has a request.
  bool on_alarm();
  /// If the operator is due, ends its request and returns now().
  std::optional<ProcessingTime> take_due();

 private:
  TaskTime time() const;
  ProcessingTime own(const TaskTime& now) const { return is_monotonic_ ? now.monotonic : now.wall; }
  bool has_request() const { return monotonic_due_ || wall_due_; }
  ProcessingTime deadline(const TaskTime& now) const;
  void set_alarm(const TaskTime& now);

  TaskEnvironment& environment_;
  const TaskClocks* clocks_;  // null if the environment has only one clock
  bool is_monotonic_ = clocks_ == nullptr;
  mutable TaskTime last_read_;
  std::optional<ProcessingTime> monotonic_due_;
  std::optional<ProcessingTime> wall_due_;
};

}  // namespace weir
