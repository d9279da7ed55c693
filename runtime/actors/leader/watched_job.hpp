// Feeds a job's JobMonitor from its JobRecord and LiveJob, on a cluster's leader or behind a program's admin port. It derives the events of
// the job's history from both, and collects the phase durations of recent checkpoints.
//
// It does no I/O. Events derived from the record carry the record's timestamps, so the history deduplicates them across leaders.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/actors/cluster_control.hpp>
#include <weir/base/moment.hpp>
#include <weir/coordination/job_monitor.hpp>
#include <weir/wire/machine_figures.hpp>

namespace weir {

/// Where a job runs.
struct JobWhereabouts {
  const NodeMonitor* nodes = nullptr;
  std::function<std::string(ClusterNodeId)> name_of;
  Duration node_timeout{0};  // the time within which a silent node is declared lost
};

/// The maximum duration of each checkpoint phase over all tasks.
struct LongestPhases {
  std::int64_t align_ms = 0;
  std::int64_t write_ms = 0;
};

class WatchedJob {
 public:
  /// Call it about once a second, and when the job starts or ends. `live` may be null.
  void observe(const JobRecord& record, const LiveJob* live, const JobWhereabouts& where, Moment now);
  /// Records the loss of a node that ran tasks of this attempt. The resulting restart is not reported as a separate event.
  void lost_node(api::EventInfo event, std::uint64_t attempt);

  JobMonitor& monitor() { return monitor_; }
  const JobMonitor& monitor() const { return monitor_; }
  /// These three functions describe the last observe(). This one returns nothing before the first.
  const std::optional<Moment>& observed() const { return observed_; }
  const std::vector<WorkerSight>& workers() const { return workers_; }
  std::size_t tasks() const { return tasks_; }
  /// Returns the records read per second over the last ten minutes.
  const std::vector<std::optional<double>>& trend() const { return trend_; }
  /// Null unless all tasks have reported their part in that checkpoint.
  const LongestPhases* phases(CheckpointId checkpoint) const;

 private:
  void note_if_recent(api::EventInfo event, Moment now);
  void note_record(const JobRecord& record, Moment now);
  void note_restarts(const JobJournal& journal, Duration node_timeout, Moment now);
  void collect_phases(const LiveJob& live);

  JobMonitor monitor_;
  std::optional<Moment> observed_;
  std::vector<WorkerSight> workers_;
  std::size_t tasks_ = 0;
  std::vector<std::optional<double>> trend_;
  ProcessingTime trend_due_;
  std::map<CheckpointId, LongestPhases> phases_;
  std::uint64_t newest_change_ = 0;  // the newest change that is in the history
  bool savepoint_open_ = false;
  std::uint64_t explained_attempt_ = 0;  // the newest attempt whose end is recorded, or due to a lost node
};

MachineLoad load_of(const api::MachineInfo& machine);

/// Returns the health of an ended job that is no longer monitored.
api::HealthInfo health_of_ended(const JobRecord& record);

}  // namespace weir
