// What people change about a job on a cluster. The log has the pending changes; this class hands the first one to a ChangeDriver, and
// gives that workers as successors. It also knows the plan by which an attempt runs, and where. Part of a JobRun.
//
//   StartWorker -> WorkerUp  (Follow -> CaughtUp)*  [tasks hold]  Retire -> WorkerGone  [BeginAttempt logged]  Deploy ... Go
//   as a shadow:                                    [tasks hold]  Release, Deploy ... Go -> SeenRows*  KillWorker
#pragma once

#include <weir/actors/job_run_context.hpp>
#include <weir/coordination/change_driver.hpp>
#include <weir/coordination/shadow_trial.hpp>

namespace weir {

class ClusterChange final : private ChangeEnvironment {
 public:
  explicit ClusterChange(JobRunContext& job) : job_(job), driver_(job.supervisor, *this) {}

  ChangeDriver& driver() { return driver_; }
  /// Whether there is a change that the log has not ended, nor been told to.
  bool is_due() const { return !job_.record().pending.empty() && (driver_.stage() != Stage::Idle || !is_pending(change_.id)); }
  /// The pending change under whose plan the attempt runs; 0: none.
  std::uint64_t tried() const { return driver_.stage() == Stage::Settling && is_pending(change_.id) ? change_.id : 0; }
  /// The plan by which the attempt runs.
  JobPlan plan() const { return tried() != 0 ? new_plan() : job_.record().plan; }
  /// Whether the attempt is the first of new code or options.
  bool tries_upgrade() const { return tried() != 0 && change_.step.is_upgrade(); }
  /// Whether it is the way on from a plan that has failed. Only a failure of its own code gives that up; a lost node or leader does not.
  bool tries_revival() const { return tried() != 0 && change_.step.revives; }
  /// Whether the workers of that attempt were started ahead, and have not taken over.
  bool is_prepared(std::uint64_t attempt) const { return prepared_ && prepared_->attempt == attempt; }
  bool switches() const { return driver_.stage() == Stage::Switching; }
  std::optional<ProcessingTime> next_event() const { return driver_.next_event(); }
  Result<std::vector<ClusterNodeId>> would_take(const PlanStep& step) const;

  /// Gives the driver the log's first pending change, and takes away one that is over.
  void follow_log();
  /// Does that, and all else that is due. To be called after each event.
  void pursue();
  /// Decides whether the attempt that begins tries the change, and returns its slots.
  Result<std::vector<ClusterNodeId>> place();
  /// The workers that are up already for the attempt that begins, by node.
  std::map<ClusterNodeId, wire::WorkerUp> take_prepared();
  /// Tells running workers what they take in at once: rates, live options, taps.
  void steer();
  Result<void> withdraw();

  /// A packet of the prepared attempt.
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// The node is gone, or messages to it may be lost.
  void on_node_lost(ClusterNodeId node);
  /// Rows of the running attempt, to compare a shadow's with.
  void on_seen(const SeenRows& rows);
  void judge_shadow();

 private:
  using Stage = ChangeDriver::Stage;

  struct Prepared {
    std::uint64_t attempt = 0;
    std::vector<ClusterNodeId> slots;
    AttemptWorkers workers{slots};
    std::map<ClusterNodeId, wire::WorkerUp> up = {};
    std::vector<ClusterNodeId> node_of_task = {};           // once all are up
    std::map<ClusterNodeId, std::uint64_t> caught_up = {};  // in this round, and with how many bytes in all
    std::optional<ShadowTrial> trial = {};                  // once the shadow is deployed
    std::size_t ready = 0;                                  // its tasks
  };

  Result<std::uint64_t> prepare(Handover::Copying copying) override;
  void copy(const Manifest& checkpoint) override;
  void drop() override;
  void release(CheckpointId hold) override { job_.tell_workers(wire::Release{hold}); }
  std::vector<OperatorFigures> operators() const override;
  void warn(const std::string& text) override { job_.environment.warn(job_.id, text); }
  void entered(const std::string& state) override { job_.log(command::EnterStage{job_.id, change_.id, state}); }
  void undone(const std::string& why) override;

  bool is_pending(std::uint64_t change) const { return !job_.record().pending.empty() && job_.record().pending.front().id == change; }
  JobPlan new_plan() const { return after(job_.record().plan, change_.step); }
  Result<std::vector<ClusterNodeId>> find_slots(const JobPlan& plan, const std::vector<ClusterNodeId>& wanted = {}) const;
  std::map<ClusterNodeId, wire::Deploy> deployments() const;
  void log_end(const command::EndChange& end);
  void on_up(ClusterNodeId from, const wire::WorkerUp& up);
  void start_shadow();
  void take_from_shadow(ClusterNodeId from, const message::Packet& packet);

  JobRunContext& job_;
  ChangeDriver driver_;
  PendingChange change_;  // that the driver has, or had last
  std::optional<Prepared> prepared_;
};

}  // namespace weir
