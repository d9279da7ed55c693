// Connects a job to the cluster's quarantine (coordination/quarantine.hpp). It reports the faults that the job reveals, replaces a checkpoint
// that waits for a quarantined node, moves the job if a node blocks it, and tells the diagnosis. A job that still makes progress on a
// quarantined node stays there. Part of a JobRun.
#pragma once

#include <weir/actors/cluster_change.hpp>
#include <weir/actors/copy_repair.hpp>
#include <weir/actors/part_layout.hpp>
#include <weir/coordination/job_evidence.hpp>
#include <weir/coordination/recent_faults.hpp>

namespace weir {

class FaultResponse {
 public:
  FaultResponse(JobRunContext& job, ClusterChange& change, const PartLayout& layout, CopyRepair& copies)
      : job_(job), change_(change), layout_(layout), copies_(copies) {}

  void on_quarantine(const Quarantine::Change& change);
  void observe(const JobEffect& effect);
  void on_figures(ClusterNodeId from, const wire::Figures& figures);
  void on_storing_failed(const wire::StoringFailed& failed);
  /// These return the failure. In a cluster of several nodes, it names those involved unless the job's code is the cause.
  TaskFailure on_worker_failed(ClusterNodeId from, const wire::WorkerFailed& failed);
  TaskFailure on_worker_gone(ClusterNodeId from, const wire::WorkerGone& gone);
  void on_node_gone(ClusterNodeId node);
  /// Call it when the node of a worker has reconnected before it was declared dead.
  void on_reconnected(ClusterNodeId node);
  /// Call it when this leader continues an earlier leader's attempt.
  void on_adopted() { wants_checkpoint_ = is_checkpoint_overdue(); }
  /// Shows the reason for a restart in the diagnosis, until shortly after the job runs again.
  void explain_restart(ClusterNodeId node, const std::string& why);
  /// Records a file error or a failed start. Returns true if the node is quarantined for it.
  bool blame(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure);
  /// Returns true if the failure is blamed on the node, and the job restarts on other nodes.
  bool retries_elsewhere(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure);

  /// Returns the reason if the attempt must end, because a disk blocks one of its workers. Call it after each event.
  std::optional<TaskFailure> pursue();
  std::optional<ProcessingTime> next_event() const { return due_; }

 private:
  Quarantine& quarantine() const { return job_.environment.quarantine(); }
  bool has_attempt() const { return job_.supervisor.phase() <= JobSupervisor::Phase::Running; }
  bool is_affected_by(const NodeFault& fault) const;
  bool is_checkpoint_overdue() const;
  bool has_room_without(std::set<ClusterNodeId> nodes) const;
  bool is_failed_start(ClusterNodeId node, ClusterChange::FailedBy by, const TaskFailure& failure) const;
  bool waits_for(ClusterNodeId node) const;
  std::optional<ClusterNodeId> blocked_node();
  void find_silent_worker();
  void limit_preparation();
  void probe_mounts();
  void show_findings();

  JobRunContext& job_;
  ClusterChange& change_;
  const PartLayout& layout_;
  CopyRepair& copies_;
  BrokenLinks links_;
  LocalErrors local_errors_;
  BlockedTasks blocked_;
  std::map<ClusterNodeId, ProcessingTime> heard_;  // the last metrics of each worker
  std::map<ClusterNodeId, Duration> waited_;       // for workers on hung disks, since the job's last progress
  std::map<ClusterNodeId, ProcessingTime> reconnected_;
  RecentFaults recent_;
  bool was_interrupted_ = false;  // by a node or link, since the job last began to run
  bool wants_checkpoint_ = false;
  std::optional<ProcessingTime> due_;
};

}  // namespace weir
