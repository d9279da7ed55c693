// The JSON of `/api/v1` as plain structs, so that the daemon that writes it and the command line that reads it cannot disagree.
// A struct's fields are the JSON object's, by the same names; what is optional is left out when it is absent. The description
// for others is openapi.json; a test holds the two together.
//
// Times are milliseconds since 1970, in UTC. Nodes' ids are 16 hexadecimal digits: JavaScript and jq would round the numbers.
// All are values.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/coordination/health_records.hpp>
#include <weir/node/monitoring_types.hpp>
#include <weir/record/error_records.hpp>
#include <weir/record/record.hpp>
#include <weir/wire/change_records.hpp>
#include <weir/wire/machine_figures.hpp>

namespace weir::api {

/// The body of every answer whose status is 400 or more.
struct ErrorInfo {
  std::string error;               // one line, for people
  std::optional<bool> retry = {};  // true: nothing was done, and the same request may succeed soon
  std::optional<ErrorDetails> details = {};
};
WEIR_LAZY_RECORD(ErrorInfo, error, retry, details);

struct VersionInfo {
  std::string version;  // of Weir
  std::string api = "v1";
};
WEIR_LAZY_RECORD(VersionInfo, version, api);

struct NodeInfo {
  std::string id;
  std::string name;
  std::string address;  // HOST:PORT, for other nodes
  std::string http;     // HOST:PORT, for people and scripts
  std::string status;   // up, suspect, draining, left, away
  bool leader = false;
  bool eligible = true;          // to lead
  std::uint32_t slots = 0;       // 0 while it is away
  std::uint32_t slots_used = 0;  // by jobs that have not ended
  std::string version;           // of Weir; empty while it is away
  std::optional<MachineInfo> machine = {};     // absent while it does not answer
  std::optional<HealthInfo> problem = {};      // absent: it has none
  std::optional<bool> votes = {};              // absent: the leader is of an earlier release
  std::optional<std::string> zone = {};        // absent without a label, and while it is away
  std::optional<std::string> quarantine = {};  // why all jobs avoid it; absent: they do not
};
WEIR_LAZY_RECORD(NodeInfo, id, name, address, http, status, leader, eligible, slots, slots_used, version, machine, problem, votes, zone,
                 quarantine);

struct NodeList {
  std::vector<NodeInfo> nodes;
  std::optional<std::int64_t> now_ms = {};  // by the clock that the other times are of
};
WEIR_LAZY_RECORD(NodeList, nodes, now_ms);

struct CheckpointInfo {
  std::uint64_t id = 0;
  std::string kind;  // checkpoint, savepoint
  std::uint64_t attempt = 0;
  std::int64_t completed_ms = 0;
  std::uint64_t bytes = 0;  // of all its parts, also those that older checkpoints wrote
  std::uint64_t parts = 0;
  std::optional<std::int64_t> duration_ms = {};  // known of the newest while its job runs
};
WEIR_LAZY_RECORD(CheckpointInfo, id, kind, attempt, completed_ms, bytes, parts, duration_ms);

struct CheckpointList {
  std::vector<CheckpointInfo> checkpoints;                    // the complete ones that are retained, newest first
  std::optional<std::vector<CheckpointRunInfo>> recent = {};  // the last 20 under this leader, newest first
  std::optional<OpenCheckpointInfo> in_progress = {};
  std::optional<std::int64_t> interval_ms = {};  // absent: none comes by itself
  std::optional<std::int64_t> now_ms = {};
};
WEIR_LAZY_RECORD(CheckpointList, checkpoints, recent, in_progress, interval_ms, now_ms);

/// One after which the job runs on.
struct LiveSavepointInfo {
  std::string directory;
  std::string status;   // taking, writing, written, failed
  std::string message;  // why it failed; empty: it did not
};
WEIR_LAZY_RECORD(LiveSavepointInfo, directory, status, message);

/// The values of a histogram that are above the bound before, and not above this one.
struct BucketInfo {
  std::optional<double> up_to = {};  // absent: there is no bound
  std::uint64_t count = 0;
};
WEIR_LAZY_RECORD(BucketInfo, up_to, count);

/// One that a job's function made.
struct MetricInfo {
  std::string name;
  std::string kind;                         // counter, gauge, histogram
  std::optional<std::uint32_t> task = {};   // of a job's gauge: its task's number among those of the operator
  std::optional<std::uint64_t> count = {};  // of a counter; of a histogram, how many values it got
  std::optional<double> value = {};         // of a gauge; absent while it is no finite number
  std::optional<double> sum = {};           // of a histogram's values; absent while it is no finite number
  std::optional<std::vector<BucketInfo>> buckets = {};
};
WEIR_LAZY_RECORD(MetricInfo, name, kind, task, count, value, sum, buckets);

/// What an operator shows of itself, since the attempt began.
struct OperatorFiguresInfo {
  std::string name;
  std::optional<std::uint64_t> records_late = {};  // dropped, since nobody reads them; absent where none can be late
  std::vector<MetricInfo> metrics;
};
WEIR_LAZY_RECORD(OperatorFiguresInfo, name, records_late, metrics);

/// The uploads of a job's checkpoints to object storage.
struct UploadInfo {
  std::string directory;
  std::string publish_after;                         // checkpoint, upload
  std::optional<std::uint64_t> checkpoint = {};      // the newest uploaded one
  std::optional<std::int64_t> behind_since_ms = {};  // absent: that is the job's newest checkpoint
  std::uint64_t bytes = 0;
  std::optional<std::string> error = {};
};
WEIR_LAZY_RECORD(UploadInfo, directory, publish_after, checkpoint, behind_since_ms, bytes, error);

struct JobInfo {
  std::uint64_t id = 0;
  std::string name;
  std::string status;   // waiting, starting, running, restarting, stopping, finished, stopped, cancelled, failed
  std::string message;  // why it waits, moves, restarts or failed; empty: nothing is to be said
  std::string bundle;   // SHA-256
  std::map<std::string, std::string> options;
  std::uint32_t parallelism = 1;
  std::uint32_t key_groups = 0;
  std::uint64_t attempt = 0;   // 0: none has begun
  std::uint64_t restarts = 0;  // attempts after the first
  std::int64_t submitted_ms = 0;
  std::optional<std::int64_t> ended_ms = {};
  std::optional<CheckpointInfo> newest_checkpoint = {};
  std::optional<std::string> from_savepoint = {};  // the directory it started from
  /// The directory it is to end or has ended with; in the answer to a wish for one of a job that has ended, where that is.
  std::optional<std::string> savepoint = {};
  std::optional<LiveSavepointInfo> live_savepoint = {};  // the last one
  std::uint64_t records_read = 0;                  // by sources, in this attempt
  std::uint64_t records_written = 0;               // by sinks, in this attempt
  std::vector<std::string> last_lines;             // of the worker that last ended untold: whose and how, then its log's
  std::vector<OperatorFiguresInfo> operators;      // those with something to show; once the job has ended, late records alone
  std::optional<HealthInfo> health = {};
  std::optional<JobRates> rates = {};                            // absent once it has ended
  std::optional<std::vector<std::optional<double>>> trend = {};  // records read a second, in each of the last 60 stretches of 10 s
  std::optional<std::vector<std::string>> paused = {};           // sources; absent: none is
  std::optional<std::vector<LiveOptionInfo>> live_options = {};  // absent: none is known
  std::optional<std::int64_t> now_ms = {};                       // where it is asked for by itself
  std::optional<std::string> warning = {};                       // in the answer to its submission
  std::optional<UploadInfo> upload = {};
  std::optional<ErrorDetails> details = {};  // of its failure
};
WEIR_LAZY_RECORD(JobInfo, id, name, status, message, bundle, options, parallelism, key_groups, attempt, restarts, submitted_ms, ended_ms,
                 newest_checkpoint, from_savepoint, savepoint, live_savepoint, records_read, records_written, last_lines, operators, health,
                 rates, trend, paused, live_options, now_ms, warning, upload, details);

struct JobList {
  std::vector<JobInfo> jobs;  // by id
  std::optional<std::int64_t> now_ms = {};
};
WEIR_LAZY_RECORD(JobList, jobs, now_ms);

/// What a task did since the attempt began.
struct TaskInfo {
  std::uint32_t id = 0;
  std::string name;
  std::uint32_t vertex = 0;
  std::uint32_t index = 0;  // among the tasks of its vertex
  std::string node;         // its name; empty while it is not placed
  std::uint64_t records_in = 0;
  std::uint64_t records_out = 0;
  std::uint64_t records_read = 0;
  std::uint64_t records_written = 0;
  std::uint64_t records_dropped = 0;  // on outputs that nobody reads, other than late ones
  double busy_ms = 0;
  double longest_pause_ms = 0;  // the longest single step of a snapshot
  std::uint64_t state_bytes = 0;
  std::optional<std::int64_t> watermark_ms = {};  // absent before the first, and after the end of its input
  bool blocked = false;                           // it waits for credit
  std::vector<OperatorFiguresInfo> operators;     // those with something to show
  double held_back_ms = 0;                        // it waited for credit
  double idle_ms = 0;                             // it waited for input
  double busy = 0;                                // this and the next: parts of the last seconds, from 0 to 1
  double held_back = 0;
  std::optional<TaskFlow> flow = {};  // its last seconds
};
WEIR_LAZY_RECORD(TaskInfo, id, name, vertex, index, node, records_in, records_out, records_read, records_written, records_dropped, busy_ms,
                 longest_pause_ms, state_bytes, watermark_ms, blocked, operators, held_back_ms, idle_ms, busy, held_back, flow);

/// Empty until a worker has planned the job.
struct TaskList {
  std::vector<TaskInfo> tasks;
  std::optional<std::int64_t> now_ms = {};
};
WEIR_LAZY_RECORD(TaskList, tasks, now_ms);

struct OperatorInfo {
  std::string name;
  std::string kind;  // source, operator, sink
};
WEIR_LAZY_RECORD(OperatorInfo, name, kind);

/// A chain of operators that a task runs.
struct VertexInfo {
  std::uint32_t id = 0;
  std::string name;
  std::uint32_t parallelism = 1;
  std::vector<OperatorInfo> operators;
};
WEIR_LAZY_RECORD(VertexInfo, id, name, parallelism, operators);

struct EdgeInfo {
  std::uint32_t from = 0;  // a vertex's id
  std::uint32_t to = 0;
  std::string routing;  // forward, key, broadcast, rebalance, …
};
WEIR_LAZY_RECORD(EdgeInfo, from, to, routing);

/// Empty until a worker has planned the job.
struct PlanInfo {
  std::vector<VertexInfo> vertices;
  std::vector<EdgeInfo> edges;
};
WEIR_LAZY_RECORD(PlanInfo, vertices, edges);

/// What is absent is as RestartOptions has it.
struct RestartRequest {
  std::optional<std::uint32_t> attempts = {};
  std::optional<std::uint32_t> in_vain = {};
  std::optional<std::uint32_t> first_delay_ms = {};
  std::optional<std::uint32_t> longest_delay_ms = {};
  std::optional<double> factor = {};
};
WEIR_LAZY_RECORD(RestartRequest, attempts, in_vain, first_delay_ms, longest_delay_ms, factor);

/// POST jobs. What is absent is as the node that takes the request has been told, and otherwise as JobSpec has it.
struct SubmitRequest {
  std::string bundle;                     // SHA-256 of one that was uploaded
  std::optional<std::string> name = {};   // absent: the one in the bundle
  std::map<std::string, std::string> options;
  std::optional<std::uint32_t> parallelism = {};
  std::optional<std::uint32_t> key_groups = {};
  std::optional<std::uint32_t> checkpoint_interval_ms = {};  // absent: the node's
  std::optional<std::uint32_t> alignment_limit_ms = {};
  std::optional<std::uint32_t> retained = {};
  std::optional<std::uint32_t> replication = {};
  RestartRequest restart = {};
  std::optional<std::string> from_savepoint = {};  // a directory that every node can read
  std::optional<std::vector<std::string>> drop_state = {};  // of the savepoint: an operator that the job no longer has, or "operator/state"
  std::optional<std::map<std::string, std::string>> moved = {};  // paths in the savepoint, to where that is now
  std::optional<std::string> token = {};           // submitting again with the same one finds the job of the first time
  std::vector<std::string> writes;                 // files; the node that takes the request finds them out
  std::optional<std::vector<std::string>> accept = {};  // states in a script's savepoint that may go on though their premises change
  std::optional<std::string> links = {};                // to the cluster's catalog; set by the receiving node
  std::optional<bool> adaptive_checkpoints = {};        // absent: if no interval is set
};
WEIR_LAZY_RECORD(SubmitRequest, bundle, name, options, parallelism, key_groups, checkpoint_interval_ms, alignment_limit_ms, retained,
                 replication, restart, from_savepoint, drop_state, moved, token, writes, accept, links, adaptive_checkpoints);

/// POST jobs/{id}/savepoint: ends the job with one, unless it is to keep running.
struct SavepointRequest {
  std::string directory;  // an absolute path that every node can write
  std::optional<bool> keep_running = {};
};
WEIR_LAZY_RECORD(SavepointRequest, directory, keep_running);

/// POST jobs/{id}/tap: opens a tap, or keeps it open for three more seconds.
struct TapRequest {
  std::string stream;                      // the name of an operator
  double rate = 20;                        // rows a second, at the most
  std::optional<std::uint64_t> from = {};  // `next` of the answer before; absent: from now on
};
WEIR_LAZY_RECORD(TapRequest, stream, rate, from);

struct TapRows {
  std::vector<std::string> rows;  // each a line of JSON
  std::uint64_t next = 0;
};
WEIR_LAZY_RECORD(TapRows, rows, next);

/// POST log-level: of all nodes that are up, until they start anew.
struct LogLevelRequest {
  std::string level;  // debug, info, warning, error
};
WEIR_LAZY_RECORD(LogLevelRequest, level);

/// POST bundles, GET bundles/{sha256}.
struct BundleInfo {
  std::string bundle;   // SHA-256
  std::string job;      // its name
  std::uint64_t bytes = 0;
};
WEIR_LAZY_RECORD(BundleInfo, bundle, job, bytes);

/// What a job's worker of one attempt wrote last on one node.
struct LogInfo {
  std::string node;  // its name
  std::uint64_t attempt = 0;
  std::optional<std::string> ended = {};  // how, unless it runs or was told to
  std::vector<std::string> lines;         // oldest first
};
WEIR_LAZY_RECORD(LogInfo, node, attempt, ended, lines);

/// GET jobs/{id}/logs: of all nodes.
struct LogList {
  std::uint64_t job = 0;
  std::vector<LogInfo> logs;        // by attempt, then by node
  std::vector<std::string> silent;  // names of nodes that did not answer in time
};
WEIR_LAZY_RECORD(LogList, job, logs, silent);

/// As JSON, on one line. Bytes that are no UTF-8 become U+FFFD. For every struct above.
template <class T>
std::string to_json(const T& value);

enum class UnknownFields : std::uint8_t {
  Ignore,  // an answer of a newer daemon
  Refuse,  // a request: a misspelt field must not be silently without effect
};

/// A field that is absent keeps its default. The error names the field: "restart.attempts: a whole number is wanted, not \"x\"".
template <class T>
Result<T> from_json(std::string_view text, UnknownFields unknown = UnknownFields::Ignore);

}  // namespace weir::api
