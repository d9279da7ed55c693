// The metrics and events of a job's last hour, in steps of five seconds. The leader creates the steps and replicates them to the other
// nodes, so that the charts survive a change of leader. A missing step remains a gap. Vertices are identified by name, so their series
// survive a change of plan.
//
// Memory: 720 steps of 10 floats and 9 for each vertex, of which the first 64 are kept; 200 events. Pure.
#pragma once

#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/coordination/health_records.hpp>

namespace weir {

constexpr std::array<std::string_view, 10> kJobSeries{"read_per_s",     "written_per_s",  "late_per_s",  "lag_records",  "lag_s",
                                                      "latency_p50_ms", "latency_p99_ms", "state_bytes", "memory_bytes", "checkpoint_ms"};
constexpr std::array<std::string_view, 9> kVertexSeries{"busy",     "cpu_wait",  "backpressured",     "disk", "external", "idle",
                                                        "in_per_s", "out_per_s", "vertex_state_bytes"};

/// One step of the history, as it is sent between nodes.
struct HistoryStep {
  std::int64_t at_ms = 0;                   // its end: a multiple of the step
  std::vector<std::string> vertices = {};   // the name of each one's first operator
  std::vector<float> values = {};           // kJobSeries, then kVertexSeries for each vertex; NaN: not known. Empty: only events
  std::vector<api::EventInfo> events = {};  // since the step before
  std::string cause = {};                   // the cause that was shown at that time
  std::int64_t cause_since_ms = 0;
};
WEIR_LAZY_RECORD(HistoryStep, at_ms, vertices, values, events, cause, cause_since_ms);

class JobHistory {
 public:
  static constexpr Duration kStep{5000};
  static constexpr Duration kSpan{3'600'000};
  static constexpr std::size_t kMostVertices = 64;
  static constexpr std::size_t kMostEvents = 200;

  /// Steps may be duplicated or out of order. Values whose count does not match the vertices are ignored.
  void add(const HistoryStep& step);
  void add(const api::EventInfo& event);

  /// The steps from `from_ms` to the newest, and the events from `from_ms` on; with a name, also that vertex's series.
  api::HistoryInfo since(std::int64_t from_ms, const std::string& vertex = {}) const;
  /// Returns the mean of a job series in each of the last `points` intervals of length `each`, oldest first.
  std::vector<std::optional<double>> trend(std::string_view series, std::size_t points, Duration each) const;
  /// Returns all retained steps, for a node that has joined.
  std::vector<HistoryStep> steps() const;
  /// Oldest first.
  const std::deque<api::EventInfo>& events() const { return events_; }

 private:
  struct Kept {
    std::int64_t at_ms;
    std::shared_ptr<const std::vector<std::string>> vertices;  // owned by the steps of one plan
    std::vector<float> values;
  };

  std::deque<Kept> steps_;  // by time
  std::deque<api::EventInfo> events_;
};

}  // namespace weir
