// Tracks the health and history of a cluster's jobs and nodes. Every node has a monitor, which survives leader changes. On the leader, it
// samples all jobs once a second and replicates each history step to the other nodes that may lead. Every monitor receives node metrics and
// node failures, so a new leader can report the loss of its predecessor. A node that has just started copies all histories from the node
// with the longest uptime, and a node that has missed steps copies them from the leader.
//
// Memory: a history for each job that has not ended, and for the last 100 that ended within the hour.
// Part of the coordinator's actor, whose thread it uses; no clock of its own.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include <weir/actors/remote_messages.hpp>
#include <weir/actors/watched_job.hpp>
#include <weir/wire/machine_figures.hpp>

namespace weir {

struct ClusterMonitorOptions {
  Duration node_timeout{5000};  // the time after which a silent node counts as lost
  std::function<void(ClusterNodeId, message::Packet)> send;
};

class ClusterMonitor {
 public:
  /// The cluster outlives the monitor.
  ClusterMonitor(const ClusterControl& cluster, ClusterMonitorOptions options) : cluster_(cluster), options_(std::move(options)) {}

  void on_leads(Moment now);
  void on_follows() { due_.reset(); }
  /// Call it after a log command for this job was applied.
  void on_applied(JobId job, Moment now);
  /// Call it after the membership has changed, and before any job reacts to the change.
  void on_members(const std::vector<MembershipEvent>& events, Moment now);
  /// Returns true if the packet needs no further handling.
  bool on_packet(ClusterNodeId from, const message::Packet& packet, Moment now);
  void tick(Moment now);
  /// Returns nothing unless this node is the leader.
  std::optional<ProcessingTime> next_event() const { return due_; }

  /// Returns null if the job ended long ago, or under another leader.
  const WatchedJob* job(JobId job) const;
  /// Returns nothing while the node is unreachable.
  std::optional<api::MachineInfo> machine(ClusterNodeId node) const;
  std::optional<api::HealthInfo> problem(ClusterNodeId node, std::int64_t now_ms) const;
  /// Returns the value of api::NodeInfo::quarantine.
  std::optional<std::string> quarantine(ClusterNodeId node) const;

 private:
  struct Loss {
    api::EventInfo event;
    std::uint64_t attempt = 0;
  };
  struct Job {
    WatchedJob watched;
    std::set<ClusterNodeId> nodes;                      // the nodes of the current attempt
    std::uint64_t restarts = 0;                         // restarts before that attempt
    std::map<ClusterNodeId, ProcessingTime> ran_until;  // nodes of failed attempts, whose loss may be the cause
    std::vector<Loss> losses;                           // node losses seen while this node was a follower
    std::int64_t step_ms = 0;                           // the time of the last step, made here or received
    bool ended = false;                                 // as of the last sample
  };
  /// The progress of copying all histories, one job at a time.
  struct Copying {
    ClusterNodeId from = 0;  // 0 if not chosen yet
    JobId next = 0;
    std::optional<ProcessingTime> due = {};  // when to send or repeat the request
  };
  struct Node {
    std::string name;
    std::optional<api::MachineInfo> machine;
  };

  bool leads() const { return due_.has_value(); }
  std::string name_of(ClusterNodeId node) const;
  Job& follow(const JobRecord& record, Moment now);
  void observe(const JobRecord& record, Job& job, Moment now);
  void on_lost(const membership::NodeDead& dead, Moment now);
  void miss(ClusterNodeId node, Moment now);
  void adopt(JobId job, const std::vector<HistoryStep>& steps);
  void check_nodes(Moment now);
  void on_steps(ClusterNodeId leader, JobId job, const std::vector<HistoryStep>& steps);
  void on_copy(ClusterNodeId from, JobId job, const std::vector<HistoryStep>& steps, Moment now);
  void continue_copying(Moment now);
  void send_copy(ClusterNodeId to, JobId first) const;
  void forget_outdated(Moment now);

  const ClusterControl& cluster_;
  ClusterMonitorOptions options_;
  std::map<JobId, Job> jobs_;
  std::map<ClusterNodeId, Node> nodes_;
  NodeMonitor node_monitor_;
  std::optional<Copying> copying_ = Copying{};
  std::optional<ProcessingTime> due_;
};

}  // namespace weir
