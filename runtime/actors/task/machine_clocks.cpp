#include <weir/actors/machine_clocks.hpp>

#include <atomic>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>

namespace weir {
namespace {

void log_clock_step(Duration step, Duration offset) {
  static std::atomic<Duration> logged_offset{Duration(0)};  // all tasks of the process notice the same step
  const bool is_new = std::chrono::abs(logged_offset.exchange(offset) - offset) >= ClockSteps::kSmallestStep;
  const auto length = std::chrono::round<std::chrono::seconds>(std::chrono::abs(step));
  if (!is_new || length == 0s) return;
  const std::string by = to_text(Duration(length));
  warn("clock", step < 0s
                    ? "the wall clock was set back by " + by +
                          ", so processing-time windows, timers and state expiry wait that much longer; in a "
                          "custom C++ source, now() is that much ahead until the job restarts"
                    : "the wall clock was set forward by " + by + ", so processing-time windows, timers and state expiry are due early");
}

}  // namespace

MachineClocks::MachineClocks(const Clock& wall_clock) : wall_clock_(wall_clock), last_(compare()), steps_(last_.offset) {}

/// Operators read the clock for each record, so the clocks are compared only once per millisecond.
TaskTime MachineClocks::read() {
  if (wall_clock_.now() != last_.wall) {
    last_ = compare();
    if (const Duration step = steps_.observe(last_.offset); step != 0s) log_clock_step(step, last_.offset);
  }
  return steps_.time_at(last_.wall);
}

/// Retries if the thread was preempted between the readings, which would look like a step.
MachineClocks::Reading MachineClocks::compare() const {
  for (;;) {
    const ProcessingTime steady = steady_now();
    const ProcessingTime wall = wall_clock_.now();
    if (steady_now() - steady < ClockSteps::kSmallestStep / 4) return {wall, wall - steady};
  }
}

}  // namespace weir
