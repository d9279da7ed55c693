// What the parts of a JobRun share: the job's supervisor, its attempt, and the ways to the nodes and the log. Owned by the run.
#pragma once

#include <memory>

#include <weir/actors/cluster_control.hpp>
#include <weir/actors/remote_messages.hpp>
#include <weir/coordination/attempt_workers.hpp>
#include <weir/coordination/failed_disks.hpp>
#include <weir/coordination/job_supervisor.hpp>
#include <weir/coordination/placement.hpp>
#include <weir/coordination/rate_shares.hpp>
#include <weir/coordination/release_fit.hpp>

namespace weir {

/// What a run needs of the coordinator.
class JobRunEnvironment {
 public:
  virtual ~JobRunEnvironment() = default;
  virtual const ClusterState& state() const = 0;
  virtual const NodeAnnouncement& self() const = 0;
  /// Nodes that take tasks, this one included.
  virtual std::vector<PlacementNode> placement_nodes(JobId except) const = 0;
  /// All nodes that are up, this one included.
  virtual std::set<ClusterNodeId> nodes_up() const = 0;
  /// Nodes that are up and draining: they end once nothing runs on them.
  virtual std::set<ClusterNodeId> nodes_draining() const = 0;
  /// How long a worker may go on acting on the previous leader's orders.
  virtual Duration lease() const = 0;
  virtual void send(ClusterNodeId node, message::Packet packet) = 0;
  virtual void propose(ClusterCommand command, ClusterControl::Done done) = 0;
  virtual ProcessingTime now() const = 0;
  virtual std::int64_t wall_clock_ms() const = 0;
  virtual void warn(JobId job, const std::string& text) = 0;
  virtual void inform(JobId job, const std::string& text) = 0;
  /// A job that took slots waits for others now.
  virtual void slots_are_free() = 0;
  /// Why more tasks would not help the job, by its diagnosis; empty: nothing is known against them.
  virtual std::string against_scaling(JobId) const { return ""; }
  /// Whether all nodes that are up speak this protocol.
  virtual bool all_speak(std::uint32_t) const { return false; }
};

inline constexpr const char* kReleasesPlanApart = "two releases of Weir plan the job differently; it continues on only one of them";

class JobRunContext {
 public:
  /// `answered` is called after each answer of the log.
  JobRunContext(JobId job, JobRunEnvironment& coordinator, std::function<void()> answered);

  const JobRecord& record() const { return *environment.state().job(id); }
  ProcessingTime now() const { return environment.now(); }
  bool runs() const { return supervisor.phase() == JobSupervisor::Phase::Running; }
  /// As text; empty when there is none.
  std::string newest_manifest() const;
  /// Nodes that are up and not to end; if all are to end, those.
  std::set<ClusterNodeId> staying() const;
  /// The staying nodes that may keep copies of the next checkpoint.
  std::set<ClusterNodeId> usable() const { return failed_disks.usable(staying(), now()); }
  std::string node_named(ClusterNodeId node) const;
  /// The nodes that take tasks of this code.
  std::vector<PlacementNode> nodes_for(const JobPlan& plan) const { return releases.fitting(plan.bundle, environment.placement_nodes(id)); }
  /// Whether the failure only means that other nodes must run this code, and there are such. Then it is placed on those from now on.
  bool runs_elsewhere(const JobPlan& plan, const wire::WorkerFailed& failed);
  /// The same when two workers have planned it differently.
  bool runs_apart(const JobPlan& plan) { return has_several_series(environment.placement_nodes(id)) && releases.keep_apart(plan.bundle); }
  wire::StartWorker start_message(const JobPlan& plan) const;
  /// What each of these workers is told, to continue from the newest checkpoint.
  std::map<ClusterNodeId, wire::Deploy> deployments(const AttemptWorkers& to, const std::vector<ClusterNodeId>& node_of_task) const;

  void show(std::string phase, std::string why = {}) { std::tie(live.phase, live.why) = std::pair(std::move(phase), std::move(why)); }
  void on_worker_gone(ClusterNodeId from, const wire::WorkerGone& gone);
  /// Proposes `command`; `then` gets the answer unless the run is gone by then.
  void log(ClusterCommand command, std::function<void(const Logged&)> then = nullptr);
  /// Has tick() call `again` within a second, together with all else that is to be tried again.
  void retry(std::function<void()> again);
  void tick();
  std::optional<ProcessingTime> next_event() const { return earliest({supervisor.next_event(), retry_at_}); }

  template <NamedRecord M>
  void send(ClusterNodeId node, std::uint64_t of_attempt, const M& content) {
    environment.send(node, message::make_packet(id, of_attempt, content));
  }
  template <NamedRecord M>
  void tell(const AttemptWorkers& to, std::uint64_t of_attempt, const M& content) {
    for (const AttemptWorker& worker : to) {
      if (!worker.gone) send(worker.node, of_attempt, content);
    }
  }
  template <NamedRecord M>
  void tell_workers(const M& content) {
    tell(workers, attempt, content);
  }
  template <NamedRecord M>
  void tell_nodes(const M& content) {
    const message::Packet packet = message::make_packet(id, attempt, content);
    for (const ClusterNodeId node : environment.nodes_up()) environment.send(node, packet);
  }

  const JobId id;
  JobRunEnvironment& environment;
  JobSupervisor supervisor;
  LiveJob live;
  std::uint64_t attempt = 0;
  AttemptWorkers workers;
  bool waits_for_slots = false;
  FailedDisks failed_disks;
  RateShares rate_shares;
  ReleaseFit releases;

 private:
  std::shared_ptr<std::function<void()>> answered_;  // the only owner: answers of the log look whether it is still there
  std::vector<std::function<void()>> retries_;
  std::optional<ProcessingTime> retry_at_;
};

}  // namespace weir
