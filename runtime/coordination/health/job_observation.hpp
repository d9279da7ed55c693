// The input of a JobMonitor: what the leader or a standalone job knows about a job at one point in time. Large members are borrowed for one
// call. Times are milliseconds since 1970, by the caller's clock.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/base/result.hpp>
#include <weir/coordination/finding.hpp>
#include <weir/coordination/node_monitor.hpp>
#include <weir/coordination/upload_status.hpp>
#include <weir/dataflow/task_figures.hpp>
#include <weir/graph/job_shape.hpp>
#include <weir/state/state_backend.hpp>

namespace weir {

struct CheckpointSight {
  std::optional<Duration> interval = {};          // absent without periodic checkpoints
  std::optional<std::int64_t> completed_ms = {};  // this and the next: of the newest complete one
  std::optional<std::int64_t> took_ms = {};
  std::uint64_t under_way = 0;  // the id of the pending checkpoint, or 0
  std::int64_t under_way_since_ms = 0;
  std::vector<std::uint32_t> waits_for = {};  // tasks that have not stored their part of it
  std::string failure = {};                   // why the last one was aborted; empty once a later one is complete
  std::string failure_node = {};              // whose disk was at fault, if one was
  std::optional<UploadStatus> upload = {};
  SharedErrorDetails failure_details = {};
};

/// The process that runs a job's tasks on one node.
struct WorkerSight {
  std::string node = {};
  std::uint64_t memory_bytes = 0;        // as its limit counts them
  std::uint64_t memory_limit_bytes = 0;  // 0 if only the machine's memory limits it
};

struct JobObservation {
  std::int64_t now_ms = 0;
  std::string status = "running";  // as api::JobInfo has it
  std::string message = {};        // why it waits, restarts or failed
  std::uint64_t attempt = 0;
  bool changing = false;                                                // a change of its plan is under way
  const JobShape* shape = nullptr;                                      // null: no worker has planned it yet
  const std::map<std::uint32_t, wire::TaskFigures>* figures = nullptr;  // the newest of this attempt, by task; some may be missing
  std::map<std::string, double> limits = {};                            // as JobPlan::rates has them: 0 for a paused source
  CheckpointSight checkpoints = {};
  std::vector<std::string> node_of_task = {};  // names; empty in an embedded run, whose machine is the node ""
  std::vector<WorkerSight> workers = {};
  const NodeMonitor* nodes = nullptr;
  StateBackend state = {};
  SharedErrorDetails details = {};  // of the message
  diagnosis::Findings faults = {};  // as LiveJob has them
};

}  // namespace weir
