// One job that has not ended, as the cluster's coordinator runs it. Carries the supervisor's effects out by messages to nodes and
// commands for the log; changes, savepoints, the take-over from another leader and the move off nodes that end are classes of their
// own. Part of the coordinator's actor, whose thread it uses.
//
//   Begin -> place -> [BeginAttempt logged] -> StartWorker to each node -> WorkerUp from each -> Deploy
//   Commit -> [CommitCheckpoint logged] -> Complete, KeepParts          Kill -> KillWorker -> WorkerGone from each
//
// What it waits for is always a word of a node, of the log, or the time; a node that cannot say it is gone or has returned, and a node
// counts from the moment it was chosen, before anything is said to it. tests/sim/cluster_job_test holds it to that.
#pragma once

#include <weir/actors/cluster_change.hpp>
#include <weir/actors/cluster_savepoints.hpp>
#include <weir/actors/evacuation.hpp>
#include <weir/actors/take_over.hpp>
#include <weir/coordination/autoscaler.hpp>

namespace weir {

class JobRun {
 public:
  JobRun(JobId job, JobRunEnvironment& environment);
  JobRun(const JobRun&) = delete;
  JobRun& operator=(const JobRun&) = delete;

  /// Begins the attempt after the last one that was logged.
  void start();
  /// Goes on with the attempt that was logged last, if all of its workers answer by then and run.
  void take_over(ProcessingTime deadline);
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// Everything on that node is over.
  void on_node_gone(ClusterNodeId node, const std::string& why);
  /// It was away for a moment and is back with all that it ran; what was on its way to it or from it may be lost, and nobody would
  /// say it again. So the attempt is over, and its worker there is told to end.
  void on_node_returned(ClusterNodeId node);
  /// There may be more slots, or other nodes for copies.
  void on_nodes_changed();
  /// Another job has ended, or waits and takes none meanwhile.
  void on_slots_free();
  void on_wish(JobWish wish);
  /// A savepoint is wanted, after which the job runs on.
  void on_savepoint_wanted() { advance(); }
  /// Its plan was changed, a change is wanted, or one is over.
  void on_change();
  /// The node of each slot if it were changed so. An Error when too few are free.
  Result<std::vector<ClusterNodeId>> would_take(const PlanStep& step) const { return change_.would_take(step); }
  /// See ClusterControl.
  void tap(const std::string& stream, double rate);
  Result<void> withdraw();
  /// Whether something of it runs on a node, or its newest checkpoint may have copies there that are not to be missed.
  bool needs(ClusterNodeId node) const { return evacuation_.needs(node); }
  void tick();

  std::optional<ProcessingTime> next_event() const;
  const LiveJob& live() const { return job_.live; }

 private:
  enum class FailedBy : std::uint8_t { Code, Surroundings, Nature };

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
  void failed(FailedBy by, const TaskFailure& failure);
  void heed(JobWish wish);
  bool owes() const;
  void place();
  void start_workers();
  void spread_bundle();
  void on_worker_up(ClusterNodeId from, const wire::WorkerUp& up);
  void keep_parts();
  void end_if_gone();
  void end(const JobOutcome& outcome);
  void log_end(const JobOutcome& outcome);
  void on_seen(const SeenRows& rows);
  void on_figures();
  void share_limits();
  void autoscale();

  JobRunContext job_;
  ClusterChange change_{job_};
  ClusterSavepoints savepoints_{job_};
  Evacuation evacuation_{job_, change_};
  std::optional<TakeOver> take_over_;
  std::uint64_t shaped_in_ = 0;       // the attempt of the job's shape,
  std::uint64_t shaped_records_ = 0;  // and its WorkerUp::records
  bool isolating_ = false;
  CheckpointId committing_ = 0;  // the newest of which the log was told
  Autoscaler autoscaler_;
  ProcessingTime autoscale_at_;
  std::optional<JobOutcome> outcome_;  // once it is over
  bool ending_ = false;                // only its last savepoint and the log's answer are still to come
};

}  // namespace weir
