// The monitoring data of a job: its health, rates, time shares and history. These records also define the JSON of the HTTP API, by the
// rules of node/api_types.hpp. Rates, shares and latencies cover the last five to ten seconds. Unknown values are absent, never 0. Values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/error_records.hpp>
#include <weir/record/record.hpp>

namespace weir::api {

/// The diagnosis of a job, or the problem of a node. deploy/manual/operations/diagnosis.md lists the causes.
struct HealthInfo {
  std::string level = "unknown";              // failed, stuck, slow, warning: these have a cause; ok, unknown, ended: these have none
  std::optional<std::string> cause = {};      // an identifier for scripts: slow_sink, hot_key, …
  std::string sentence = {};                  // for people; one line without a full stop
  std::optional<std::int64_t> since_ms = {};  // when the cause began
  std::vector<std::string> facts = {};        // other causes, then the details of this one
  std::optional<std::string> advice = {};
  std::optional<std::uint32_t> vertex = {};  // this and the next three: where the cause is, or what sets the pace of a job at full speed
  std::optional<std::string> operator_name = {};
  std::optional<std::uint32_t> task = {};      // absent when all tasks of the vertex are alike
  std::optional<std::string> node = {};        // its name
  std::optional<std::string> mark = {};        // a label for the vertex: "bottleneck", "holds the watermark"
  std::optional<double> headroom = {};         // of a healthy job: how many times its load it could take
  std::optional<std::string> activity = {};    // of a healthy job: paused, idle, full_speed, keeping_up
  std::optional<std::string> message_in = {};  // where this repeats the job's message, if it has one: sentence, facts, none

  friend bool operator==(const HealthInfo&, const HealthInfo&) = default;
};
WEIR_LAZY_RECORD(HealthInfo, level, cause, sentence, since_ms, facts, advice, vertex, operator_name, task, node, mark, headroom, activity,
                 message_in);

/// How a task spends its time. The shares add up to 1.
struct TimeShares {
  double busy = 0;           // it computes
  double cpu_wait = 0;       // it could run, but no thread or core is free
  double backpressured = 0;  // it waits for a slower task
  double disk = 0;           // it waits for a write
  double external = 0;       // it waits for a server, for calls, or in code that blocks
  double idle = 0;           // it waits for input
};
WEIR_LAZY_RECORD(TimeShares, busy, cpu_wait, backpressured, disk, external, idle);

/// The input that sources have not read yet.
struct LagInfo {
  std::optional<std::uint64_t> records = {};
  std::optional<double> seconds = {};
  std::optional<double> catch_up_s = {};  // until it is gone; absent unless it shrinks
};
WEIR_LAZY_RECORD(LagInfo, records, seconds, catch_up_s);

/// The time from reading a record until it reaches a sink, in milliseconds.
struct LatencyInfo {
  double p50 = 0;
  double p99 = 0;
  double p999 = 0;
};
WEIR_LAZY_RECORD(LatencyInfo, p50, p99, p999);

/// The calls of an asynchronous operator.
struct CallsInfo {
  double per_s = 0;
  std::optional<double> mean_ms = {};  // absent when none has ended
  std::uint64_t under_way = 0;
  std::uint64_t capacity = 0;
};
WEIR_LAZY_RECORD(CallsInfo, per_s, mean_ms, under_way, capacity);

struct HotKeyInfo {
  std::string key;
  double share = 0;  // of the records that its vertex gets, or its task sends
};
WEIR_LAZY_RECORD(HotKeyInfo, key, share);

/// A job as a whole.
struct JobRates {
  std::optional<double> read_per_s = {};
  std::optional<double> written_per_s = {};
  std::optional<double> late_per_s = {};
  std::optional<LagInfo> lag = {};
  std::optional<LatencyInfo> latency_ms = {};
  std::optional<std::uint64_t> state_bytes = {};
};
WEIR_LAZY_RECORD(JobRates, read_per_s, written_per_s, late_per_s, lag, latency_ms, state_bytes);

/// A task's part in a checkpoint.
struct TaskCheckpointInfo {
  std::uint64_t id = 0;
  double align_ms = 0;
  double write_ms = 0;
  double store_ms = 0;
  std::uint64_t bytes = 0;
};
WEIR_LAZY_RECORD(TaskCheckpointInfo, id, align_ms, write_ms, store_ms, bytes);

/// All fields are absent while the task's metrics are missing or stale.
struct TaskFlow {
  std::optional<TimeShares> time = {};
  std::optional<double> in_per_s = {};   // records that it receives or reads
  std::optional<double> out_per_s = {};  // records that it sends or writes
  std::optional<LagInfo> lag = {};
  std::optional<std::string> watermark_holder = {};
  std::optional<double> bytes_in_per_s = {};  // this and the next two: on the edges between tasks
  std::optional<double> bytes_out_per_s = {};
  std::optional<std::uint32_t> queued_batches = {};
  std::optional<LatencyInfo> latency_ms = {};
  std::optional<HotKeyInfo> hot_key = {};             // among the records that it sends
  std::optional<TaskCheckpointInfo> checkpoint = {};  // the last one that it has stored
};
WEIR_LAZY_RECORD(TaskFlow, time, in_per_s, out_per_s, lag, watermark_holder, bytes_in_per_s, bytes_out_per_s, queued_batches, latency_ms,
                 hot_key, checkpoint);

/// An operator, over all its tasks.
struct OperatorFlow {
  std::string name;
  std::string kind;  // source, operator, sink
  std::optional<double> in_per_s = {};
  std::optional<double> out_per_s = {};
  std::optional<double> time = {};  // the share of its tasks' time that is spent in it
  std::optional<std::uint64_t> state_bytes = {};
  std::optional<double> late_per_s = {};
  std::optional<CallsInfo> calls = {};
};
WEIR_LAZY_RECORD(OperatorFlow, name, kind, in_per_s, out_per_s, time, state_bytes, late_per_s, calls);

struct WorstTask {
  std::uint32_t task = 0;
  TimeShares time;
};
WEIR_LAZY_RECORD(WorstTask, task, time);

struct VertexFlow {
  std::uint32_t id = 0;
  std::string name;
  std::uint32_t parallelism = 1;
  std::vector<OperatorFlow> operators = {};
  std::optional<TimeShares> time = {};  // the mean of its tasks
  std::optional<WorstTask> worst = {};  // a task that is much more occupied, or else backpressured, than the others
  std::optional<double> in_per_s = {};
  std::optional<double> out_per_s = {};
  std::optional<std::uint64_t> state_bytes = {};
  std::optional<std::int64_t> watermark_ms = {};  // the lowest of its tasks
  std::optional<LagInfo> lag = {};
  std::optional<HotKeyInfo> hot_key = {};
};
WEIR_LAZY_RECORD(VertexFlow, id, name, parallelism, operators, time, worst, in_per_s, out_per_s, state_bytes, watermark_ms, lag, hot_key);

struct EdgeFlow {
  std::uint32_t from = 0;  // a vertex's id
  std::uint32_t to = 0;
  std::string routing;
  std::optional<std::string> stream = {};  // the operator whose records it carries
  std::optional<double> records_per_s = {};
  std::optional<double> bytes_per_s = {};
  std::optional<double> backpressure = {};  // the greatest share of its time that a sender waits for it
};
WEIR_LAZY_RECORD(EdgeFlow, from, to, routing, stream, records_per_s, bytes_per_s, backpressure);

/// The plan with its metrics, in plan order. It is empty until a worker has planned the job.
struct FlowInfo {
  std::vector<VertexFlow> vertices;
  std::vector<EdgeFlow> edges;
};
WEIR_LAZY_RECORD(FlowInfo, vertices, edges);

struct EventInfo {
  std::int64_t at_ms = 0;
  std::string kind;  // deploy, rescale, change, savepoint, restart, node, leader, health
  std::string text;
  std::optional<std::string> node = {};         // for the kind "node": the node that was lost
  std::optional<ErrorDetails> details = {};     // for the kind "restart": those of the failure
  std::optional<std::string> public_text = {};  // for users who do not own the job; empty: the same as `text`; absent before 0.22

  friend bool operator==(const EventInfo&, const EventInfo&) = default;
};
WEIR_LAZY_RECORD(EventInfo, at_ms, kind, text, node, details, public_text);

/// Point i of a series is the step that ends at from_ms + i * step_ms; null is a gap.
///
///   of the job    read_per_s, written_per_s, late_per_s, lag_records, lag_s, latency_p50_ms, latency_p99_ms, state_bytes, memory_bytes,
///                 checkpoint_ms
///   of a vertex   busy, cpu_wait, backpressured, disk, external, idle, in_per_s, out_per_s, vertex_state_bytes
struct HistoryInfo {
  std::int64_t from_ms = 0;
  std::int64_t step_ms = 0;
  std::optional<std::uint32_t> vertex = {};                               // whose series these are
  std::map<std::string, std::vector<std::optional<double>>> series = {};  // all of one length; those without a point are left out
  std::vector<EventInfo> events = {};                                     // oldest first
};
WEIR_LAZY_RECORD(HistoryInfo, from_ms, step_ms, vertex, series, events);

}  // namespace weir::api
