// One job that has not ended, as the cluster's coordinator runs it: the supervisor, the workers of the attempt, and what is
// known of its tasks. Carries the supervisor's effects out by messages to nodes and commands for the log. Part of the
// coordinator's actor, whose thread it uses.
//
//   Begin -> place -> [BeginAttempt logged] -> StartWorker to each node -> WorkerUp from each -> Deploy
//   taken over: ReportWorker -> WorkerReport from each, and the attempt goes on; or KillWorker -> WorkerGone from each, or the end of
//   the lease, and the next one begins
//   Commit -> [CommitCheckpoint logged] -> Complete, KeepParts          Kill -> KillWorker -> WorkerGone from each
//
// What it waits for is always a word of a node, of the log, or the time; a node that cannot say it is gone or has returned, and a node
// counts from the moment it was chosen, before anything is said to it. tests/sim/cluster_job_test holds it to that.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/actors/cluster_control.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/coordination/attempt_workers.hpp>
#include <weir/coordination/autoscaler.hpp>
#include <weir/coordination/departures.hpp>
#include <weir/coordination/failed_disks.hpp>
#include <weir/coordination/handover.hpp>
#include <weir/coordination/job_supervisor.hpp>
#include <weir/coordination/placement.hpp>
#include <weir/coordination/shadow_trial.hpp>

namespace weir {

/// What a run needs of the coordinator.
class JobRunEnvironment {
 public:
  virtual ~JobRunEnvironment() = default;
  virtual const ClusterState& state() const = 0;
  virtual const NodeAnnouncement& self() const = 0;
  /// Nodes that take tasks, this one included.
  virtual std::vector<PlacementNode> placement_nodes(JobId except) const = 0;
  /// All that are up, this one included.
  virtual std::set<ClusterNodeId> nodes_up() const = 0;
  /// Those of them that are to end, and wait until nothing runs on them.
  virtual std::set<ClusterNodeId> nodes_draining() const = 0;
  /// Within which a worker may still act on what a leader before this one said.
  virtual Duration lease() const = 0;
  virtual void send(ClusterNodeId node, message::Packet packet) = 0;
  virtual void propose(ClusterCommand command, ClusterControl::Done done) = 0;
  virtual ProcessingTime now() const = 0;
  virtual std::int64_t wall_clock_ms() const = 0;
  virtual void warn(JobId job, const std::string& text) = 0;
  virtual void inform(JobId job, const std::string& text) = 0;
  /// A job that took slots waits for others now.
  virtual void slots_are_free() = 0;
};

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
  void on_savepoint_wanted();
  /// Its plan was changed, a change is wanted, or one is over.
  void on_change();
  /// The node of each slot if it were changed so. An Error when too few are free.
  Result<std::vector<ClusterNodeId>> would_take(const PlanStep& step) const;
  /// See ClusterControl.
  void tap(const std::string& stream, double rate);
  Result<void> withdraw();
  /// Whether something of it runs on a node, or its newest checkpoint may have copies there that are not to be missed.
  bool needs(ClusterNodeId node) const;
  void tick();

  std::optional<ProcessingTime> next_event() const;
  const LiveJob& live() const { return live_; }

 private:
  /// What is known of the attempt that is being taken over.
  struct TakingOver {
    ProcessingTime deadline;
    std::set<ClusterNodeId> asked;    // that are up
    std::set<ClusterNodeId> running;  // whose workers run
    std::set<std::uint32_t> finished; // tasks
    CheckpointId newest_used = 0;
  };

  /// Workers for the attempt that a change needs, which load the job and its state while the one before still runs.
  struct Prepared {
    std::uint64_t attempt = 0;
    std::vector<ClusterNodeId> slots;
    Handover handover;
    bool shadow = false;  // they only run beside the job, to be compared with it
    std::map<ClusterNodeId, wire::WorkerUp> up = {};
    std::map<ClusterNodeId, std::uint64_t> caught_up = {};  // in this round, and with how many bytes in all
    std::optional<ShadowTrial> trial = {};                  // once the shadow is deployed
    std::size_t unready = 0;                                // its tasks
  };

  /// What is known of the job's first pending change.
  struct Pursued {
    std::uint64_t change = 0;
    std::uint32_t failures = 0;  // to prepare it
    bool compared = false;       // its shadow agreed
  };

  // What happens.
  void take(ClusterNodeId from, const message::Packet& packet);
  void carry_out();
  void carry_out(const effect::Warn& warn);
  void carry_out(const effect::Inform& news);
  void carry_out(const effect::Restarting& restarting);

  // The attempt that another leader began: job_run_take_over.cpp.
  void ask_workers();
  void take_while_taking_over(ClusterNodeId from, const message::Packet& packet);
  void on_report(ClusterNodeId from, const wire::WorkerReport& report);
  void begin_next(const std::string& why);
  void begin_if_gone();
  void on_gone_before_next(ClusterNodeId node);
  std::string node_named(ClusterNodeId node) const;
  std::string away() const;

  // An attempt, from where it is placed until its workers are gone: job_run_attempt.cpp.
  void carry_out(const effect::Begin& begin);
  void place();
  void start_workers();
  void spread_bundle();
  void on_worker_up(ClusterNodeId from, const wire::WorkerUp& up);
  void deploy();
  /// For the first of these workers, from the newest checkpoint.
  wire::Deploy deploy_message(const AttemptWorkers& workers, const std::vector<ClusterNodeId>& node_of_task) const;
  void carry_out(const effect::Go& go);
  void carry_out(const effect::Kill& kill);
  void kill(const AttemptWorker& worker);
  void on_worker_gone(ClusterNodeId from, const wire::WorkerGone& gone);
  void tell_last_lines(const wire::WorkerGone& gone);
  void end_if_gone();

  // Checkpoints, and nodes that are to end, which must not take the only copies along: job_run_checkpoints.cpp.
  void carry_out(const effect::Trigger& trigger);
  void carry_out(effect::Commit& commit);
  void carry_out(const effect::Complete& complete);
  void carry_out(const effect::GiveUp& given_up);
  void keep_parts();
  std::set<ClusterNodeId> staying() const;
  bool is_to_move() const;
  bool all_released() const;
  void prepare_to_move();
  void move_off();

  // A savepoint after which the job runs on: job_run_savepoint.cpp.
  bool wants_savepoint() const;
  void take_savepoint();
  void on_published(const wire::TaskPublished& published);
  void on_savepoint_taken(const wire::SavepointWritten& written);
  void savepoint_failed(const std::string& why);
  void log_savepoint(const std::string& error);
  std::uint32_t retained() const;

  // What people change while it runs: job_run_change.cpp.
  JobPlan plan() const;
  PlacementRequest placement(const JobPlan& plan) const;
  void steer();
  wire::Steer steer_message(const JobPlan& plan) const;
  Result<std::vector<ClusterNodeId>> find_slots();
  bool tries_change() const;
  bool has_change_due() const;
  std::uint64_t change_to_try() const;
  void pursue_change();
  void pursue_change_after_checkpoint();
  wire::StartWorker start_message(const JobPlan& plan) const;
  void goes_again();
  bool give_up_change(const std::string& why);
  void end_change(std::uint64_t change, const std::string& why);
  void forget_shape_of_others();
  enum class FailedBy : std::uint8_t { Code, Surroundings, Nature };
  void failed(FailedBy by, const TaskFailure& failure);

  // The workers that are prepared for a change, until they take over: job_run_handover.cpp.
  void prepare_workers(std::vector<ClusterNodeId> slots);
  void take_from_prepared(ClusterNodeId from, const message::Packet& packet);
  void hand_over();
  enum class Deploying : std::uint8_t { Ahead, ForGood };
  void deploy_prepared(Deploying how);
  void switch_over();
  void release();
  void drop_prepared();
  void drop_prepared_on(ClusterNodeId node);
  bool start_prepared();
  void preparing_failed(const std::string& why);

  // Taps, shadows and the autoscaler: job_run_watch.cpp.
  void on_seen(const SeenRows& rows);
  void on_figures();
  void start_shadow();
  void take_from_shadow(ClusterNodeId from, const message::Packet& packet);
  void judge_shadow();
  void autoscale();

  // The end: job_run_end.cpp.
  void carry_out(const effect::Ended& ended);
  void end();
  bool has_savepoint() const;
  void export_savepoint();
  void on_savepoint(ClusterNodeId from, const message::Packet& packet);
  void log_end();

  const JobRecord& record() const;
  /// Whether what an attempt covers may not be published in full.
  bool owes() const;
  /// As text; empty when there is none.
  std::string newest_manifest() const;
  void log(ClusterCommand command, std::function<void(const Logged&)> then);
  void show(std::string phase, std::string why = {});

  template <NamedRecord M>
  void tell_workers(const M& content) {
    const message::Packet packet = message::make_packet(job_, attempt_, content);
    for (const AttemptWorker& worker : workers_) {
      if (!worker.gone) environment_.send(worker.node, packet);
    }
  }
  template <NamedRecord M>
  void tell_prepared(const M& content) {
    const message::Packet packet = message::make_packet(job_, prepared_->attempt, content);
    for (const AttemptWorker& worker : AttemptWorkers(prepared_->slots)) environment_.send(worker.node, packet);
  }
  template <NamedRecord M>
  void tell_nodes(const M& content) {
    const message::Packet packet = message::make_packet(job_, attempt_, content);
    for (const ClusterNodeId node : environment_.nodes_up()) environment_.send(node, packet);
  }

  JobId job_;
  JobRunEnvironment& environment_;
  JobSupervisor supervisor_;
  LiveJob live_;
  std::uint64_t attempt_ = 0;
  bool isolating_ = false;
  bool to_be_placed_ = false;
  std::uint64_t change_ = 0;          // the pending one that this attempt tries; 0: none
  std::uint64_t shape_of_ = 0;        // the same when the job's shape became known
  std::uint64_t undone_attempt_ = 0;  // that tried a change which came to nothing
  std::uint64_t ended_change_ = 0;    // the log was told to end
  Pursued pursued_;
  std::optional<std::uint64_t> moved_bytes_;                                         // for the change that this attempt tries
  enum class Vacating : std::uint8_t { No, Asked, Tried } vacating_ = Vacating::No;  // nodes that are to end, by a change
  Autoscaler autoscaler_;
  ProcessingTime autoscale_at_;
  std::optional<Prepared> prepared_;
  bool switches_ = false;                       // to the plan of the pending change, with the next attempt
  std::optional<ProcessingTime> stands_still_;  // since when, because it changes or moves
  std::optional<Duration> stood_still_;         // for the change that this attempt tries
  std::optional<TakingOver> taking_over_;
  std::optional<ProcessingTime> begin_at_;  // the next attempt, if the workers of one that was not taken over are not gone before
  CheckpointId taking_ = 0;                 // the checkpoint under way is for the savepoint after which the job runs on
  CheckpointId writing_ = 0;                // that savepoint's, while this node writes it
  std::set<std::uint32_t> published_;       // tasks of this attempt, what that savepoint covers
  bool telling_ = false;                    // the log what became of it
  std::uint32_t savepoint_failures_ = 0;
  std::optional<ProcessingTime> savepoint_again_;  // when to try again
  std::optional<ProcessingTime> move_again_;       // when to try again to get off nodes that are to end, or to change
  CheckpointId committing_ = 0;             // the newest of which the log was told
  AttemptWorkers workers_;
  FailedDisks failed_disks_;
  Departures departures_;
  JobOutcome outcome_;                       // once it is over
  bool exporting_ = false;                   // the savepoint that it ends with
  std::optional<ProcessingTime> end_again_;  // when to try to log that
  std::shared_ptr<const bool> alive_ = std::make_shared<const bool>(true);  // answers of the log look whether it still is
};

}  // namespace weir
