// What the node that leads does about jobs, for as long as it leads: it runs each that has not ended (JobRun), and tells the runs what
// becomes of nodes, commands and workers. What a node that follows knows of jobs is the replicated state, and no more.
//
// Part of the coordinator's actor, whose thread it uses, and of the simulated one (tests/support/simulated_coordinator.hpp), so that
// what is simulated is what runs.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/actors/idle_repairs.hpp>
#include <weir/actors/job_run.hpp>
#include <weir/actors/node_services.hpp>
#include <weir/coordination/ended_jobs.hpp>

namespace weir {

/// What a leader needs of its node.
class LeaderSurroundings {
 public:
  virtual ~LeaderSurroundings() = default;
  virtual const ClusterState& state() const = 0;
  virtual const NodeAnnouncement& self() const = 0;
  /// The others that are not dead.
  virtual const std::vector<ClusterMember>& members() const = 0;
  /// To the part of that node which speaks to the others.
  virtual void send(ClusterNodeId node, message::Packet packet) = 0;
  virtual void propose(ClusterCommand command, ClusterControl::Done done) = 0;
  virtual ProcessingTime now() const = 0;
  virtual std::int64_t wall_clock_ms() const = 0;
  virtual void log(NodeServices::Level level, const std::string& text) = 0;
  virtual void log_job(NodeServices::Level level, const JobLogLine& line) { log(level, line.labelled()); }
  /// Whether a node that is to end must stay for its vote; see vote_keeper.hpp.
  virtual bool vote_is_needed(const NodeAnnouncement& node) const = 0;
  /// What was seen last of a job that has ended.
  virtual void last_seen(JobId job, const LiveJob& live) = 0;
  /// As JobRunEnvironment has it.
  virtual bool may_hold_lease(ClusterNodeId node) const;
  virtual std::string against_scaling(JobId) const { return ""; }
  virtual std::optional<UploadProgress> upload_progress(JobId) const { return std::nullopt; }
};

struct LeaderOptions {
  Duration lease{1000};          // within which a worker may still act on what a leader before this one said
  ProcessingTime nodes_back_by;  // for a job to be taken over its nodes have until then, but at least a moment
  KeptJobs kept = {};            // of those that have ended
};

class JobLeader final : private JobRunEnvironment {
 public:
  /// Call settle() after this and after each of the calls below. Who leads no more tells those who wait for a savepoint.
  JobLeader(LeaderSurroundings& surroundings, LeaderOptions options);
  ~JobLeader() override;
  JobLeader(const JobLeader&) = delete;
  JobLeader& operator=(const JobLeader&) = delete;

  /// A command of the log was applied to the state.
  void on_applied(const ClusterCommand& command, const Applied& applied);
  void on_packet(ClusterNodeId from, const message::Packet& packet);
  /// The members have changed already.
  void on_members(const std::vector<MembershipEvent>& events);
  void on_upload_progress(JobId job);
  void tick();
  /// As ClusterControl has it.
  void export_savepoint(JobId job, const std::string& directory, ClusterControl::Written done);
  /// Deletes runs of jobs that have ended, gives free slots to those that wait, and lets nodes leave that no job needs any more.
  void settle();

  std::optional<ProcessingTime> next_event() const;
  /// Null when that job does not run.
  const LiveJob* live(JobId job) const;
  /// As ClusterControl has it.
  Result<std::vector<ClusterNodeId>> would_take(JobId job, const PlanStep& step) const;
  void tap(JobId job, const std::string& stream, double rate);
  Result<void> withdraw(JobId job);
  const Quarantine& quarantine() const { return quarantine_; }
  Quarantine& quarantine() override { return quarantine_; }

 private:
  /// The savepoint that is being made of an ended job's checkpoint, and who wait for it.
  struct Exporting {
    std::string directory;
    std::vector<ClusterControl::Written> waiting;
  };

  void run(JobId job);
  void run_or_warn(JobId job);
  JobRun& make_run(JobId job);
  void on_end(const command::EndJob& end);
  void admit(const NodeAnnouncement& node);
  void greet(ClusterNodeId node);
  message::Packet known_jobs() const;
  void end_what_is_over(ClusterNodeId node);
  void tell_all_nodes(const message::Packet& packet);
  bool waits_for_slots(JobId job) const;
  void let_leave();
  void review_quarantine();
  void forget_outdated();
  void exported(JobId job, const Result<void>& written);
  template <class Act>
  void each_run(Act&& act);

  // JobRunEnvironment
  const ClusterState& state() const override { return around_.state(); }
  const NodeAnnouncement& self() const override { return around_.self(); }
  std::vector<PlacementNode> placement_nodes(JobId except) const override;
  SlotClaims slot_claims(JobId job, const std::vector<PlacementNode>& nodes) const override;
  const ZoneLabels& zones() const override { return zones_; }
  std::set<ClusterNodeId> nodes_up() const override;
  std::set<ClusterNodeId> nodes_draining() const override;
  Duration lease() const override { return options_.lease; }
  bool may_hold_lease(ClusterNodeId node) const override { return around_.may_hold_lease(node); }
  void send(ClusterNodeId node, message::Packet packet) override { around_.send(node, std::move(packet)); }
  void propose(ClusterCommand command, ClusterControl::Done done) override { around_.propose(std::move(command), std::move(done)); }
  ProcessingTime now() const override { return around_.now(); }
  std::int64_t wall_clock_ms() const override { return around_.wall_clock_ms(); }
  void warn(JobId job, const std::string& text) override;
  void inform(JobId job, const std::string& text) override;
  void slots_are_free() override { slots_free_ = true; }
  std::string against_scaling(JobId job) const override { return around_.against_scaling(job); }
  std::optional<UploadProgress> upload_progress(JobId job) const override { return around_.upload_progress(job); }
  bool all_speak(std::uint32_t protocol) const override;

  LeaderSurroundings& around_;
  LeaderOptions options_;
  Quarantine quarantine_{around_.self().node.id};
  std::map<JobId, std::unique_ptr<JobRun>> runs_;
  ZoneLabels zones_;
  std::vector<JobId> ended_;                         // runs to delete once they are not at work any more: their ends are logged
  std::set<JobId> revived_;                          // jobs that had failed, and get a new run when the old one is deleted
  std::map<JobId, Exporting> exporting_;             // jobs that have ended
  std::optional<ProcessingTime> forget_at_;          // when to look for ended jobs that are kept no longer
  std::set<JobId> forgetting_;                       // of which the log was told
  bool slots_free_ = false;                          // those who wait for some do not know it yet
  std::map<ClusterNodeId, std::uint64_t> released_;  // the incarnation that was told that it may leave

  IdleRepairs idle_repairs_{*this,
                            {.waits_for_slots = [this](JobId job) { return waits_for_slots(job); },
                             .is_exporting = [this](JobId job) { return exporting_.contains(job); },
                             .is_alone = [this] { return around_.members().empty(); }}};
};

}  // namespace weir
