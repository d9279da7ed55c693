// Runs one job on the cluster's leader. It executes the supervisor's effects as messages to nodes and commands for the log. Changes,
// savepoints, leader takeover and node draining are delegated to their own classes. Runs on the coordinator actor's thread.
//
//   Begin -> place -> [BeginAttempt logged] -> StartWorker to each node -> WorkerUp from each -> Deploy
//   Commit -> [CommitCheckpoint logged] -> Complete, KeepParts          Kill -> KillWorker -> WorkerGone from each
//
// It waits only for a node's message, the log or a timeout. A node that cannot reply is reported as gone or as reconnected, and it is
// tracked from the moment of placement, before any message is sent to it. tests/sim/cluster_job_test checks this.
#pragma once

#include <weir/actors/cluster_change.hpp>
#include <weir/actors/cluster_savepoints.hpp>
#include <weir/actors/evacuation.hpp>
#include <weir/actors/fault_response.hpp>
#include <weir/actors/job_autoscaling.hpp>
#include <weir/actors/part_layout.hpp>
#include <weir/actors/restore_gate.hpp>
#include <weir/actors/slot_holder.hpp>
#include <weir/actors/take_over.hpp>
#include <weir/actors/upload_gate.hpp>

namespace weir {

class JobRun {
 public:
  JobRun(JobId job, JobRunEnvironment& environment);
  JobRun(const JobRun&) = delete;
  JobRun& operator=(const JobRun&) = delete;

  /// Begins the attempt after the last one that was logged.
  void start();
  /// Adopts the last logged attempt, if all of its workers report before the deadline that they are running.
  void take_over(ProcessingTime deadline);
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// Call it when everything that ran on the node has ended.
  void on_node_gone(ClusterNodeId node, const std::string& why);
  /// Call it when a node reconnects with its workers intact. Messages in transit may have been lost and are not resent, so the attempt
  /// fails and its worker on that node is stopped.
  void on_node_returned(ClusterNodeId node);
  /// Call it when nodes have joined or left, which changes the free slots and the replica targets.
  void on_nodes_changed();
  /// Call it when another job has released its slots.
  void on_slots_free();
  void on_quarantine(const std::vector<Quarantine::Change>& changes);
  void on_wish(JobWish wish);
  /// Call it when a savepoint of the running job is requested.
  void on_savepoint_wanted() { advance(); }
  void on_upload_progress() { advance(); }
  /// Call it when the plan has changed, or a change was requested or has ended.
  void on_change();
  /// Returns the node of each slot after this change, or an Error if too few slots are free.
  Result<std::vector<ClusterNodeId>> would_take(const PlanStep& step) const { return change_.would_take(step); }
  /// See ClusterControl.
  void tap(const std::string& stream, double rate);
  Result<void> withdraw();
  /// True if the job has a worker on the node, or its newest checkpoint may need the replicas there.
  bool needs(ClusterNodeId node) const { return evacuation_.needs(node); }
  void tick();

  std::optional<ProcessingTime> next_event() const;
  std::optional<ProcessingTime> waiting_since() const { return slots_.waiting_since(); }
  const LiveJob& live() const { return job_.live; }

 private:
  using FailedBy = ClusterChange::FailedBy;

  void advance();
  void carry_out();
  void carry_out(const effect::Begin& begin);
  void carry_out(const effect::Go& go);
  void carry_out(const effect::Trigger& trigger);
  void carry_out(effect::Commit& commit);
  void carry_out(const effect::Complete& complete);
  void carry_out(const effect::GiveUp& given_up);
  void carry_out(const effect::Kill& kill);
  void carry_out(const effect::Warn& warn);
  void carry_out(const effect::Inform& news);
  void carry_out(const effect::Restarting& restarting);
  void carry_out(const effect::Ended& ended) { outcome_ = ended.outcome; }

  void take(ClusterNodeId from, const message::Packet& packet);
  /// `node` is that of the worker that has reported the failure, if any.
  void failed(FailedBy by, const TaskFailure& failure, ClusterNodeId node = 0);
  void apply_wish(JobWish wish);
  bool owes() const;
  void place();
  void start_workers();
  void spread_bundle();
  void on_worker_up(ClusterNodeId from, const wire::WorkerUp& up);
  void deploy_tasks(const JobShape& shape);
  void keep_parts();
  std::uint32_t retained() const { return std::max(savepoints_.retained(), uploads_.retained()); }
  void end_if_gone();
  void end(const JobOutcome& outcome);
  void log_end(const JobOutcome& outcome);
  void on_seen(const SeenRows& rows);
  void on_metrics();
  void share_limits();

  JobRunContext job_;
  SlotHolder slots_{job_};
  RestoreGate restore_{job_};
  PartLayout layout_{job_};
  ClusterChange change_{job_};
  ClusterSavepoints savepoints_{job_};
  UploadGate uploads_{job_};
  Evacuation evacuation_{job_, change_};
  FaultResponse faults_{job_, change_, layout_, evacuation_.copies()};
  std::optional<TakeOver> take_over_;
  std::uint64_t shaped_in_ = 0;       // the attempt that reported the job's shape
  std::uint64_t shaped_records_ = 0;  // the WorkerUp::records of that report
  bool isolating_ = false;
  CheckpointId committing_ = 0;  // the newest checkpoint proposed to the log
  JobAutoscaling autoscaling_{job_};
  std::optional<JobOutcome> outcome_;  // set when the job has ended
  bool ending_ = false;                // only the final savepoint and the log's reply are outstanding
};

}  // namespace weir
