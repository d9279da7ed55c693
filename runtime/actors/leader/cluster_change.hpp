// Applies changes, such as rescaling and upgrades, to a job on a cluster. It passes the log's first pending change to a ChangeDriver, and
// starts the successor workers for it. It also determines the plan and the placement of each attempt. Part of a JobRun.
//
//   StartWorker -> WorkerUp  (Follow -> CaughtUp)*  [tasks hold]  Retire -> WorkerGone  [BeginAttempt logged]  Deploy ... Go
//   as a shadow:                                    [tasks hold]  Release, Deploy ... Go -> SeenRows*  KillWorker
#pragma once

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/backfill_driver.hpp>
#include <weir/coordination/shadow_trial.hpp>

namespace weir {

class ClusterChange final : private ChangeEnvironment {
 public:
  explicit ClusterChange(JobRunContext& job) : job_(job), driver_(job.supervisor, *this) {}

  ChangeDriver& driver() { return driver_; }
  /// True if a change is pending in the log, and its end has not been proposed yet.
  bool is_due() const { return !job_.record().pending.empty() && (driver_.stage() != Stage::Idle || !is_pending(change_.id)); }
  /// Returns the pending change whose plan the attempt runs, or 0.
  std::uint64_t tried() const { return driver_.stage() == Stage::Settling && is_pending(change_.id) && is_last_switch() ? change_.id : 0; }
  /// Returns the plan that the attempt runs.
  JobPlan plan() const;
  /// Returns the state that the attempt restores. The job must have a checkpoint.
  Manifest restored() const;
  /// Returns the longest pause of the change, if it is known.
  std::optional<Duration> pause() const;
  /// True if no change is copying state or switching.
  bool allows_checkpoints() const { return driver_.stage() == Stage::Idle || (backfills() && driver_.stage() == Stage::Due); }
  /// Whether the attempt is the first of new code or options.
  bool tries_upgrade() const { return tried() != 0 && change_.step.is_upgrade(); }
  /// True if the attempt replaces a failed plan or ends a backfill. Only a failure of the new code undoes such a change; a lost node or leader does not.
  bool tries_revival() const { return tried() != 0 && (change_.step.revives || backfills()); }
  /// True if the workers of that attempt were started in advance, and have not taken over yet.
  bool is_prepared(std::uint64_t attempt) const { return prepared_ && prepared_->attempt == attempt; }
  /// Requires is_prepared().
  std::size_t prepared_workers() const { return prepared_->workers.size(); }
  /// Returns for how long the change has waited for the node's prepared worker to start, or 0 if it is not waiting.
  Duration waited_for(ClusterNodeId node) const;
  bool switches() const { return driver_.stage() == Stage::Switching; }
  std::optional<ProcessingTime> next_event() const { return backfills() ? backfill_->next_event() : driver_.next_event(); }
  Result<std::vector<ClusterNodeId>> would_take(const PlanStep& step) const;

  /// Passes the log's first pending change to the driver, after removing one that has ended.
  void follow_log();
  /// Calls follow_log(), and advances the change. Call it after each event.
  void pursue();
  /// Decides whether the new attempt applies the change, and returns the node of each slot.
  Result<std::vector<ClusterNodeId>> place();
  /// Returns the workers that are already running for the new attempt, by node.
  std::map<ClusterNodeId, wire::WorkerUp> take_prepared();
  /// Sends the settings that apply without a restart to the running workers: rate limits, live options and taps.
  void steer();
  Result<void> withdraw();
  enum class FailedBy : std::uint8_t { Code, Crash, Environment, PermanentError };
  /// Returns true, and handles the failure of the attempt, if it counts against the change instead of the job.
  bool absorbs(FailedBy by, const TaskFailure& failure);

  /// Handles a packet of the prepared attempt.
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// Call it when the node is gone, or messages to it may have been lost.
  void on_node_lost(ClusterNodeId node);
  /// Receives rows of the running attempt, for comparison with those of the shadow.
  void on_seen(const SeenRows& rows);
  void judge_shadow();

 private:
  using Stage = ChangeDriver::Stage;

  struct Prepared {
    std::uint64_t attempt = 0;
    std::vector<ClusterNodeId> slots;
    ProcessingTime began;
    AttemptWorkers workers{slots};
    std::map<ClusterNodeId, wire::WorkerUp> up = {};
    std::vector<ClusterNodeId> node_of_task = {};           // set once all workers are up
    std::map<ClusterNodeId, std::uint64_t> caught_up = {};  // workers done in this round, with their total bytes
    std::optional<ShadowTrial> trial = {};                  // once the shadow is deployed
    std::size_t ready = 0;                                  // the shadow's tasks that are ready
  };

  Result<std::uint64_t> prepare(Handover::Copying copying) override;
  void copy(const Manifest& checkpoint) override;
  void drop() override;
  void release(CheckpointId hold) override { job_.tell_workers(wire::Release{hold}); }
  std::vector<OperatorFigures> operators() const override;
  void warn(const std::string& text) override { job_.environment.warn(job_.id, text); }
  void entered(const std::string& state) override { job_.log(command::EnterStage{job_.id, change_.id, state}); }
  void undone(const std::string& why, const SharedErrorDetails& failure) override;

  bool is_pending(std::uint64_t change) const { return !job_.record().pending.empty() && job_.record().pending.front().id == change; }
  bool backfills() const { return backfill_ && driver_.stage() != Stage::Idle; }
  bool is_last_switch() const { return !backfills() || backfill_->phase() == BackfillDriver::Phase::Switching; }
  const Manifest* newest() const { return job_.record().manifests.empty() ? nullptr : &job_.record().manifests.front(); }
  /// These two return the plan and the state of the successors.
  JobPlan new_plan() const;
  Manifest new_state() const;
  void pursue_backfill();
  Result<std::vector<ClusterNodeId>> find_slots(const JobPlan& plan, const std::vector<ClusterNodeId>& wanted = {}) const;
  std::map<ClusterNodeId, wire::Deploy> deployments() const;
  void log_end(const command::EndChange& end);
  void on_up(ClusterNodeId from, const wire::WorkerUp& up);
  void on_gone(ClusterNodeId from, const wire::WorkerGone& gone);
  void start_shadow();
  void take_from_shadow(ClusterNodeId from, const message::Packet& packet);

  JobRunContext& job_;
  ChangeDriver driver_;
  PendingChange change_;  // the driver's current or last change
  std::optional<BackfillDriver> backfill_;
  std::uint64_t absorbed_attempt_ = 0;  // the last attempt whose failure counted against a backfill
  std::optional<Prepared> prepared_;
};

}  // namespace weir
