// The records of `/api/v1` about recent checkpoints and logs. They are read and written as those of api_types.hpp are. Those about health,
// rates and history are in coordination/health_records.hpp.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/record/record.hpp>

namespace weir::api {

/// A checkpoint that completed or failed.
struct CheckpointRunInfo {
  std::uint64_t id = 0;
  std::string status;  // complete, failed
  std::int64_t triggered_ms = 0;
  std::int64_t duration_ms = 0;
  std::optional<std::int64_t> align_ms = {};  // this and the next: the longest that a task took to align its barriers, and to write
  std::optional<std::int64_t> write_ms = {};
  std::optional<std::int64_t> commit_ms = {};  // from when all parts were stored
  std::optional<std::uint64_t> bytes = {};     // of all its parts, also those that older checkpoints wrote
  std::optional<std::uint64_t> new_bytes = {};
  std::optional<std::string> last_task = {};  // the last one to store its part
  std::optional<std::string> message = {};    // why it failed
};
WEIR_LAZY_RECORD(CheckpointRunInfo, id, status, triggered_ms, duration_ms, align_ms, write_ms, commit_ms, bytes, new_bytes, last_task,
                 message);

/// The checkpoint that is in progress.
struct OpenCheckpointInfo {
  std::uint64_t id = 0;
  std::int64_t since_ms = 0;
  std::uint32_t tasks = 0;
  std::uint32_t tasks_stored = 0;
  std::optional<std::string> waits_for = {};  // a sentence
};
WEIR_LAZY_RECORD(OpenCheckpointInfo, id, since_ms, tasks, tasks_stored, waits_for);

/// An option that can be set while its job runs.
struct LiveOptionInfo {
  std::string name;
  std::string kind;                       // text, number, real, duration, bytes, flag
  std::optional<std::string> value = {};  // absent: it has its default
  std::vector<std::string> choices = {};  // empty: any value of its kind
};
WEIR_LAZY_RECORD(LiveOptionInfo, name, kind, value, choices);

/// The query parameters of GET jobs/{id}/history.
struct HistoryRequest {
  std::optional<std::int64_t> from = {};
  std::optional<std::uint32_t> vertex = {};
};
WEIR_LAZY_RECORD(HistoryRequest, from, vertex);

/// The query parameters of GET logs.
struct RecentLogRequest {
  std::optional<std::uint64_t> job = {};
  std::uint32_t lines = 200;
};
WEIR_LAZY_RECORD(RecentLogRequest, job, lines);

/// A line that a node or a worker wrote.
struct LogLineInfo {
  std::int64_t at_ms = 0;
  std::string node;   // its name
  std::string level;  // info, warning, error
  std::string text;
  std::optional<std::uint64_t> job_id = {};  // this and the next: absent in a line about the node
  std::optional<std::string> job = {};       // its name
};
WEIR_LAZY_RECORD(LogLineInfo, at_ms, node, level, text, job_id, job);

/// Log lines that differ only in their numbers, counted across all nodes.
struct RepeatedLineInfo {
  std::uint64_t count = 0;
  std::int64_t first_ms = 0;
  std::int64_t last_ms = 0;
  std::string level;
  std::string text;  // of the newest
  std::optional<std::uint64_t> job_id = {};
  std::optional<std::string> job = {};
};
WEIR_LAZY_RECORD(RepeatedLineInfo, count, first_ms, last_ms, level, text, job_id, job);

/// The response of GET logs: the recent lines of all nodes and their workers.
struct RecentLogInfo {
  std::int64_t now_ms = 0;
  std::vector<LogLineInfo> lines = {};          // newest first; of a line that repeats, the last three of each node
  std::vector<RepeatedLineInfo> repeated = {};  // newest first
  std::vector<std::string> silent = {};         // names of nodes that did not answer in time
};
WEIR_LAZY_RECORD(RecentLogInfo, now_ms, lines, repeated, silent);

}  // namespace weir::api
