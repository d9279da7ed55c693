// Tracks how far event time has advanced for an operator that drops late rows. After a restore the task's watermark is not sufficient: an
// upstream operator in the same task may still have rows to emit for it, and keys may come from tasks that were further ahead. Each task
// therefore stores the time that has passed for its key groups. The end of time is not stored, since a job may be resumed with more input.
// Not thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/dataflow/operator.hpp>

namespace weir::rows {

class PassedTime {
 public:
  void open(OperatorContext& context);
  /// Call these from Operator::catch_up() and Operator::before_snapshot().
  void read();
  void save();

  void advance(EventTime watermark);
  /// Records that output which was due at this time has been emitted.
  void sent(std::int64_t time) { passed_ = std::max(passed_, time); }

  /// Whether the watermark has reached a time, for a key with this hash.
  bool has_passed(std::int64_t time, std::uint64_t hash) const {
    return time <= passed_ || (time <= furthest_restored_ && had_passed(time, hash));
  }
  /// Counts late rows in the operator's metrics. `earliest` is their smallest time.
  void count_late(std::size_t rows, std::int64_t earliest);

 private:
  struct Groups {
    KeyGroupRange range;
    std::int64_t passed = 0;
  };

  bool had_passed(std::int64_t time, std::uint64_t hash) const;

  OperatorMetrics* metrics_ = nullptr;
  KeyOwnership ownership_;
  std::vector<std::vector<std::int64_t>>* stored_ = nullptr;  // each: first group, end group, time
  std::vector<Groups> restored_;
  std::int64_t furthest_restored_ = EventTime::min().ms;
  std::int64_t passed_ = EventTime::min().ms;
};

}  // namespace weir::rows
