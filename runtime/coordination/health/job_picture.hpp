// The metrics of a running job over the last few seconds, by task, operator and vertex. The API and all diagnosis rules read them here. A
// picture borrows its observation, and lives for one call of JobMonitor::observe.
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

/// Batching and polling cause up to this much lag even in a source that keeps up.
constexpr double kHarmlessLagS = 1;

/// The calls of all tasks of an operator.
struct CallSum {
  TimeHistogram times = {};
  std::uint64_t under_way = 0;
  std::uint64_t capacity = 0;
  double per_s = 0;
  double oldest_s = 0;

  /// Absent if no call has completed.
  std::optional<double> mean_s() const;
};

/// The totals of an operator over the tasks that have metrics.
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

/// The unread input of a source, summed over its tasks.
struct Backlog {
  std::optional<std::uint64_t> records = {};
  std::optional<std::uint64_t> bytes = {};
  std::optional<double> seconds = {};
  bool bounded = true;
  std::optional<double> growth_per_s = {};  // of amount(); absent until it has been watched for a few seconds

  /// Returns the size in bytes, records or seconds, whichever is available first.
  double amount() const;
  /// Absent unless it shrinks.
  std::optional<double> catch_up_s() const;
};

struct VertexPicture {
  std::vector<std::uint32_t> tasks = {};  // the tasks that have metrics
  bool whole = false;                     // true if all tasks have metrics
  std::vector<OperatorSum> operators = {};
  std::optional<Backlog> backlog = {};
  std::optional<api::HotKeyInfo> hot_key = {};  // one that has more records than keys have on average

  /// The hot key, if it has at least half of the records.
  std::optional<api::HotKeyInfo> dominant_key() const { return hot_key && hot_key->share >= 0.5 ? hot_key : std::nullopt; }
};

struct JobPicture {
  /// `observation` must have a shape. The caller fills in the growth of the backlogs.
  JobPicture(const JobObservation& observation, std::vector<std::optional<TaskSpan>> spans);

  const JobObservation& job;
  const JobShape& shape;
  std::vector<std::optional<TaskSpan>> tasks;
  std::vector<VertexPicture> vertices;

  /// True if the metrics of all tasks cover at least this period.
  bool covers(Duration time) const;
  std::uint32_t vertex_of(std::uint32_t task) const { return shape.tasks[task].vertex; }
  const ShapeOperator& head(std::uint32_t vertex) const { return shape.vertices[vertex].operators.front(); }
  bool is_source(std::uint32_t vertex) const { return head(vertex).kind == GraphNode::Kind::Source; }
  /// Returns the rate limit of a source in records per second, which is 0 if it is paused.
  std::optional<double> limit(std::uint32_t vertex) const;
  /// Returns the vertex and all vertices upstream of it.
  std::set<std::uint32_t> upstream(std::uint32_t vertex) const;
  /// Sums over the tasks of the vertex that have metrics.
  double read_per_s(std::uint32_t vertex) const;
};

/// The node that runs a task; "" in an embedded run.
std::string node_of(const JobObservation& job, std::uint32_t task);
/// "source 'bids'", "sink 'archive'", or for another operator "'sessions'".
std::string operator_text(const ShapeOperator& op);
/// "its calls to 10.0.0.7 take 85 ms", or that they have had no answer.
std::string calls_text(const CallSum& calls, const std::string& peer);
/// Returns "task 4/8 of 'sessions'", or "'sessions'" at parallelism 1. `op` is an index into the task's chain.
std::string task_text(const JobShape& shape, std::uint32_t task, std::size_t op = 0);

/// The upstream task that holds back a task's watermark. Behind combiners, a task knows only the vertex.
std::optional<std::uint32_t> watermark_holder_of(const JobPicture& picture, const wire::TaskFigures& task);

}  // namespace weir::diagnosis
