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

  /// now() keeps the steps forward that it has followed so far, so a source may switch while it runs.
  void use_monotonic_clock() { follows_ = Follows::NoSteps; }
  void ignore_steps_back() { follows_ = Follows::StepsForward; }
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
  enum class Follows : std::uint8_t { AllSteps, StepsForward, NoSteps };

  TaskTime time() const;
  ProcessingTime own(const TaskTime& now) const { return follows_ == Follows::AllSteps ? now.wall : now.monotonic + followed_; }
  bool has_request() const { return monotonic_due_ || wall_due_; }
  ProcessingTime deadline(const TaskTime& now) const;
  void set_alarm(const TaskTime& now);

  TaskEnvironment& environment_;
  const TaskClocks* clocks_;  // null if the environment has only one clock
  Follows follows_ = clocks_ != nullptr ? Follows::AllSteps : Follows::NoSteps;
  mutable Duration followed_{0};  // the most that the wall clock has been ahead of the monotonic clock, under StepsForward
  mutable TaskTime last_read_;
  std::optional<ProcessingTime> monotonic_due_;
  std::optional<ProcessingTime> wall_due_;
};

}  // namespace weir
