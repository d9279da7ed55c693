#include <weir/dataflow/operator_timer.hpp>

#include <algorithm>

namespace weir {
namespace {

constexpr Duration kWallClockCheck{1000};  // an idle task notices a step forward within this time

ProcessingTime monotonic_of(ProcessingTime wall, const TaskTime& now) { return wall + (now.monotonic - now.wall); }

}  // namespace

void OperatorTimer::wake_at(ProcessingTime due) {
  const bool is_monotonic = follows_ != Follows::AllSteps;
  if (is_monotonic) due = due + -followed_;
  std::optional<ProcessingTime>& requested = is_monotonic ? monotonic_due_ : wall_due_;
  if (requested && *requested <= due) return;
  requested = due;
  if (is_monotonic) return environment_.wake_at(due);
  // The operator computed `due` from its last reading, and the clock may have stepped since.
  monotonic_due_ = earliest({monotonic_due_, monotonic_of(due, last_read_)});
  set_alarm(time());
}

void OperatorTimer::repeat() {
  monotonic_due_ = last_read_.monotonic;
  wall_due_.reset();
}

bool OperatorTimer::on_alarm() {
  if (!has_request()) return false;
  const TaskTime now = time();
  const ProcessingTime due = deadline(now);
  if (due > now.monotonic) set_alarm(now);
  else monotonic_due_ = due;  // it stays due if the wall clock steps back before take_due()
  return due <= now.monotonic;
}

std::optional<ProcessingTime> OperatorTimer::take_due() {
  if (!has_request()) return std::nullopt;
  const TaskTime now = time();
  if (deadline(now) > now.monotonic) return std::nullopt;
  monotonic_due_.reset();
  if (wall_due_ && *wall_due_ > now.wall) set_alarm(now);
  else wall_due_.reset();
  return own(now);
}

TaskTime OperatorTimer::time() const {
  if (clocks_ != nullptr) last_read_ = clocks_->time();
  else last_read_.wall = last_read_.monotonic = environment_.now();
  if (follows_ == Follows::StepsForward) followed_ = std::max(followed_, last_read_.wall - last_read_.monotonic);
  return last_read_;
}

/// On the monotonic clock.
ProcessingTime OperatorTimer::deadline(const TaskTime& now) const {
  const ProcessingTime due = monotonic_due_.value_or(ProcessingTime::max());
  return wall_due_ ? std::min(due, monotonic_of(*wall_due_, now)) : due;
}

void OperatorTimer::set_alarm(const TaskTime& now) {
  environment_.wake_at(wall_due_ ? std::min(deadline(now), now.monotonic + kWallClockCheck) : deadline(now));
}

}  // namespace weir
