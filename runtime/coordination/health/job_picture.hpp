// A running job as it was in the last seconds, by task, operator and vertex: what the API's figures and all rules of the diagnosis read.
// It borrows the observation that it was made from, and lives for one call of JobMonitor::observe.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/coordination/job_observation.hpp>
#include <weir/coordination/task_spans.hpp>

namespace weir::diagnosis {

/// Batches and polls make that much lag in a source that keeps up.
constexpr double kHarmlessLagS = 1;

/// The calls of all tasks of an operator.
struct CallSum {
  TimeHistogram times = {};
  std::uint64_t under_way = 0;
  std::uint64_t capacity = 0;
  double per_s = 0;
  double oldest_s = 0;

  /// Absent when none has ended.
  std::optional<double> mean_s() const;
};

/// An operator over the tasks that have figures.
struct OperatorSum {
  bool known = false;
  double in_per_s = 0;
  double out_per_s = 0;
  double time = 0;  // the mean share of its tasks' time
  double bad_per_s = 0;
  std::uint64_t state_bytes = 0;
  std::uint64_t disk_bytes = 0;
  std::uint64_t records_in = 0;  // this and the next two: in the whole attempt
  std::uint64_t records_out = 0;
  std::uint64_t late = 0;
  std::optional<double> late_per_s = {};
  TimeHistogram lateness = {};
  std::optional<CallSum> calls = {};
  bool needs_watermark = false;
};

/// What a source has not read, over its tasks.
struct Backlog {
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};
  std::optional<double> seconds = {};
  bool bounded = true;
  std::optional<double> growth_per_s = {};  // of amount(); absent until it has been watched for a few seconds

  /// In the best unit that there is.
  double amount() const;
  /// Absent unless it shrinks.
  std::optional<double> catch_up_s() const;
};

struct VertexPicture {
  std::vector<std::uint32_t> tasks = {};  // those that have figures
  bool whole = false;                     // all have
  std::vector<OperatorSum> operators = {};
  std::optional<Backlog> backlog = {};
  std::optional<api::HotKeyInfo> hot_key = {};  // one that has more records than keys have on average

  /// The hot key, if it has at least half of the records.
  std::optional<api::HotKeyInfo> dominant_key() const { return hot_key && hot_key->share >= 0.5 ? hot_key : std::nullopt; }
};

struct JobPicture {
  /// `observation` has a shape. Its backlogs' growth is left to the caller.
  JobPicture(const JobObservation& observation, std::vector<std::optional<TaskSpan>> spans);

  const JobObservation& job;
  const JobShape& shape;
  std::vector<std::optional<TaskSpan>> tasks;
  std::vector<VertexPicture> vertices;

  /// Whether all tasks have figures that cover so long.
  bool covers(Duration time) const;
  std::uint32_t vertex_of(std::uint32_t task) const { return shape.tasks[task].vertex; }
  const ShapeOperator& head(std::uint32_t vertex) const { return shape.vertices[vertex].operators.front(); }
  bool is_source(std::uint32_t vertex) const { return head(vertex).kind == GraphNode::Kind::Source; }
  /// The records a second to which a source is limited; 0: it is paused.
  std::optional<double> limit(std::uint32_t vertex) const;
  /// The vertex, and all from which records can reach it.
  std::set<std::uint32_t> upstream(std::uint32_t vertex) const;
  /// Of the tasks of a vertex that have figures.
  double read_per_s(std::uint32_t vertex) const;
};

/// The node that runs a task; "" in an embedded run.
std::string node_of(const JobObservation& job, std::uint32_t task);
/// "source 'bids'", "sink 'archive'", or for another operator "'sessions'".
std::string operator_text(const ShapeOperator& op);
/// "its calls to 10.0.0.7 take 85 ms", or that they have had no answer.
std::string calls_text(const CallSum& calls, const std::string& peer);
/// "task 4/8 of 'sessions'", or for the only task "'sessions'". `op` counts in the task's chain.
std::string task_text(const JobShape& shape, std::uint32_t task, std::size_t op = 0);

}  // namespace weir::diagnosis
