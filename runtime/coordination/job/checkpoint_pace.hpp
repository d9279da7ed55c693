// Decides when a job's next checkpoint is due, from the demand that its tasks report (dataflow/checkpoint_demand.hpp).
//
//   demand     adaptive                                       fixed interval
//   results    early, the sooner the cheaper checkpoints are  after the interval
//   changed    after the interval                             after the interval
//   idle       after kLongestIdle                             after half the idle time, up to kLongestIdle
//
// A job is idle once it has taken one checkpoint without a change, since some sources and sinks clean up one checkpoint late. Until its
// tasks have reported, as those of older releases never do, it keeps its interval. So does a job with periodic commits. Pure.
#pragma once

#include <optional>

#include <weir/base/time.hpp>
#include <weir/dataflow/checkpoint_demand.hpp>

namespace weir {

class CheckpointPace {
 public:
  enum class Mode : std::uint8_t { Fixed, Adaptive };

  static constexpr Duration kShortestPeriod{100};
  /// Servers expire the offsets of a consumer that never commits, and alerts watch the age of the last checkpoint.
  static constexpr Duration kLongestIdle{300'000};

  CheckpointPace(std::optional<Duration> interval, Mode mode) : interval_(interval), mode_(mode) {}

  /// An attempt begins to run.
  void start(ProcessingTime now);
  /// Another interval is a fixed one.
  void set_interval(std::optional<Duration> interval, ProcessingTime now);
  void set_mode(Mode mode) { mode_ = mode; }
  /// The next checkpoint is due at this time or after the interval, whichever is first.
  void hurry(ProcessingTime time) { deadline_ = time; }
  /// The next checkpoint is needed although the tasks may be idle.
  void note_change();

  void on_demand(const CheckpointDemand& demand);
  void on_triggered(std::uint64_t checkpoint, ProcessingTime now);
  /// All sinks have published the checkpoint.
  void on_published(std::uint64_t checkpoint, ProcessingTime now);

  std::optional<ProcessingTime> due() const;
  std::optional<Duration> interval() const { return interval_; }
  Mode mode() const { return mode_; }

 private:
  using Level = CheckpointDemand::Level;

  Duration early_period() const;

  std::optional<Duration> interval_;
  Mode mode_;
  std::optional<ProcessingTime> deadline_;
  std::uint64_t triggered_ = 0;  // in this attempt
  ProcessingTime triggered_at_;
  ProcessingTime idle_since_;
  ProcessingTime measured_at_;
  double cost_ms_ = 0;  // from a trigger until all is published, smoothed
  Level level_ = Level::Changed;
  bool has_reports_ = false;
  bool is_published_ = true;
  bool is_settled_ = false;  // the newest checkpoint had no change
};

}  // namespace weir
