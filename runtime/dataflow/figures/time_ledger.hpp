// Accounts for a task's time. A task is always in one state and reports each transition. Reading a clock between the operators of a chain
// would be too expensive, and would not distinguish computing from sleeping. The running time is therefore measured exactly, and then
// attributed to operators and activities in proportion to samples.
//
// Pure: one thread, no clock. Times are nanoseconds.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <weir/dataflow/operator_profile.hpp>
#include <weir/dataflow/wait_scope.hpp>

namespace weir {

struct TimeState {
  enum class Kind : std::uint8_t { Running, Ready, Idle, Backpressured, Disk, Server };

  Kind kind = Kind::Idle;
  std::uint32_t output = 0;  // this and the next: the channel on which a backpressured task lacks credit
  std::uint32_t channel = 0;
  std::uint32_t node = 0;  // that waits for its server

  friend bool operator==(const TimeState&, const TimeState&) = default;
};

/// What a running task was doing when it was sampled.
struct TimeSample {
  std::uint32_t node = 0;
  std::optional<SleepCause> asleep = {};
  double without_core = 0;  // for a thread that is awake: the share of recent time that it waited for a core
};

class TimeLedger {
 public:
  /// By output and channel.
  using Backpressure = std::map<std::pair<std::uint32_t, std::uint32_t>, std::uint64_t>;

  explicit TimeLedger(std::size_t operators = 1) : operators_(operators), weights_(operators) {}

  /// From `now_ns` on the task is in this state. Time before the first call does not count.
  void enter(std::int64_t now_ns, TimeState state);
  void add(const TimeSample& sample);
  /// Updates the totals below. Without new samples, running time is attributed as before; before the first sample, to the head operator.
  void settle(std::int64_t now_ns);

  const StateTimes& task() const { return task_; }
  const std::vector<StateTimes>& operators() const { return operators_; }
  const Backpressure& backpressure() const { return backpressure_; }

 private:
  using Weights = std::array<double, 5>;  // of the first five fields of StateTimes

  void count_until(std::int64_t now_ns);

  std::optional<TimeState> state_;
  std::int64_t counted_ns_ = 0;
  std::uint64_t unshared_ns_ = 0;  // running time that has not been attributed yet
  StateTimes task_;
  std::vector<StateTimes> operators_;
  Backpressure backpressure_;
  std::vector<Weights> weights_;  // by operator
  bool weights_used_ = false;     // the next sample resets the weights
};

}  // namespace weir
