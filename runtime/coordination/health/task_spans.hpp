// Keeps a few earlier reports of each task, and computes its activity since the oldest: over the last five to eight seconds, or since it
// started. Rates use the task's own clock, so a delayed report does not distort them. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <vector>

#include <weir/coordination/time_split.hpp>
#include <weir/dataflow/task_figures.hpp>

namespace weir::diagnosis {

struct OperatorSpan {
  const OperatorProfile* now = nullptr;
  TimeSplit time = {};
  double in_per_s = 0;
  double out_per_s = 0;
  double late_per_s = 0;
  double bad_per_s = 0;
  TimeHistogram calls = {};
  TimeHistogram lateness = {};
  TimeHistogram latency = {};
};

struct OutputSpan {
  std::uint32_t edge = 0;
  double records_per_s = 0;
  std::optional<double> bytes_per_s = {};
  std::vector<std::pair<std::uint32_t, double>> backpressured = {};  // the share of time, by the receiving task
};

/// The activity of a task between two reports. It borrows the later report.
struct TaskSpan {
  const wire::TaskFigures* now = nullptr;
  double seconds = 0;
  double still_s = 0;  // since it last received or emitted a record
  TimeSplit time = {};
  double capacity_used = 0;  // of an asynchronous step
  double received_per_s = 0;
  double sent_per_s = 0;
  double read_per_s = 0;
  double written_per_s = 0;
  bool limited = false;  // its source was throttled by its rate limit
  std::vector<OperatorSpan> chain = {};
  std::vector<OutputSpan> outputs = {};
  double received_bytes_per_s = 0;
  bool lacked_memory = false;  // its source waited near the process's limit

  double in_per_s() const { return received_per_s + read_per_s; }
  double out_per_s() const { return sent_per_s + written_per_s; }
};

class TaskSpans {
 public:
  /// Starts a new attempt, whose counters begin at zero.
  void restart(std::int64_t now_ms, std::size_t tasks);
  /// Call this after a gap in the observations, so that tasks are not considered silent because their reports are old.
  void excuse(std::int64_t now_ms);

  /// Returns a span for each task, except those that have too few reports or no recent one.
  std::vector<std::optional<TaskSpan>> observe(std::int64_t now_ms, const std::map<std::uint32_t, wire::TaskFigures>& figures);
  /// When the task last reported something new; for one that has finished, now.
  std::int64_t heard_ms(std::uint32_t task) const { return tasks_[task].heard_ms; }

 private:
  struct Task {
    std::int64_t heard_ms = 0;
    std::uint64_t total_ns = 0;                // of its newest report
    std::uint64_t records = 0;                 // received and emitted up to then
    std::uint64_t moved_ns = 0;                // of the first report with that record count
    std::deque<wire::TaskFigures> marks = {};  // earlier reports, oldest first, with only what is subtracted
  };

  static void mark(Task& task, const wire::TaskFigures& now);

  std::vector<Task> tasks_;
};

}  // namespace weir::diagnosis
