// A node can send heartbeats while its disk, a link or a mount has failed. The leader quarantines such a node: placement avoids it until
// the fault has been absent for a hold time, which doubles whenever the fault returns. design/cluster.md lists the kinds of faults.
//
// Evidence from the nodes themselves applies to all jobs. Evidence from a job applies only to that job, because its code or its options may
// be the cause. Nothing is logged: a new leader learns the faults again from the next reports. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <vector>

#include <weir/coordination/cluster_state.hpp>
#include <weir/coordination/disk_watch.hpp>

namespace weir {

struct NodeFault {
  enum class Kind : std::uint8_t {
    HungDisk,
    SlowDisk,
    FailingDisk,
    Link,      // between two daemons, or between two workers of a job
    Store,     // this and the next four always concern one job: its checkpoint parts cannot be stored,
    Mount,     // its files cannot be accessed,
    Start,     // its worker does not start,
    Stall,     // its worker is blocked by a disk,
    Flapping,  // or it restarts repeatedly because the node disconnects and returns
  };
  using Key = std::tuple<JobId, Kind, ClusterNodeId, ClusterNodeId>;

  Kind kind = Kind::HungDisk;
  ClusterNodeId node = 0;  // the quarantined node
  ClusterNodeId peer = 0;  // the other end of a link
  JobId job = 0;           // 0: all jobs
  Error error = {};
  bool is_present = true;  // false while the probes succeed and the hold time runs

  bool is_of_disk() const { return kind <= Kind::FailingDisk; }
  bool prevents_tasks() const { return kind >= Kind::Mount; }
  /// Identifies the fault, even if a disk's symptom or a link's quarantined end changes.
  Key key() const;
};

class Quarantine {
 public:
  using Nodes = std::set<ClusterNodeId>;
  struct Change {
    NodeFault fault;
    bool is_readmitted = false;
  };

  static constexpr Duration kReviewInterval{500};
  static constexpr Duration kLinkConfirmation{3000};  // a node that has died or just joined is also unheard for a moment
  static constexpr Duration kFirstHold{10'000};       // five probes
  static constexpr Duration kFirstJobHold{60'000};    // longer, because a probe does not reproduce every fault of a job
  static constexpr Duration kLongestHold{600'000};    // also the time after a readmission within which a fault counts as recurring

  explicit Quarantine(ClusterNodeId leader) : leader_(leader) {}

  void on_report(ClusterNodeId node, DiskReport report, ProcessingTime now) { reports_[node] = {std::move(report), now}; }
  /// Quarantines a node for one job.
  void add(const NodeFault& fault, ProcessingTime now);
  /// A probe has found that the fault persists, so its hold time begins again.
  void prolong(const NodeFault& fault, ProcessingTime now);
  /// Readmits the nodes that have faults of this kind for the job.
  void acquit(JobId job, NodeFault::Kind kind, ProcessingTime now);
  /// Call it when a node has died or left. Its next incarnation starts without a record.
  void forget(ClusterNodeId node);
  /// Evaluates the evidence. `unheard` has every node that is up, with the peers that it does not hear.
  void review(const std::map<ClusterNodeId, Nodes>& unheard, ProcessingTime now);
  bool is_due(ProcessingTime now) const { return !reviewed_ || now - *reviewed_ >= kReviewInterval; }
  std::optional<ProcessingTime> next_event() const;
  std::vector<Change> take_changes() { return std::exchange(changes_, {}); }

  bool empty() const { return held_.empty(); }
  /// Returns the faults that apply to a job.
  std::vector<NodeFault> faults(JobId job) const;
  /// Returns the reason for a node's quarantine, preferring one that applies to all jobs.
  std::optional<NodeFault> fault_of(ClusterNodeId node) const;
  /// Returns the sets of nodes that the job's tasks should avoid, in the order in which to try them.
  std::vector<Nodes> exclusions(JobId job) const;
  /// Returns the nodes that may store the job's replicas for a worker on node `from` (0: any), or all nodes if none may.
  Nodes usable(JobId job, const Nodes& nodes, ClusterNodeId from = 0) const;
  /// Returns the nodes whose disks answer in time, or all nodes if none does.
  Nodes responsive(const Nodes& nodes) const;

 private:
  struct Held {
    NodeFault fault;
    Duration hold{0};
    ProcessingTime until;
  };
  struct Report {
    DiskReport disk;
    ProcessingTime received;
  };

  Duration typical_latency(ClusterNodeId except) const;
  void review_disk(ClusterNodeId node, const Report& report, ProcessingTime now);
  void review_links(const std::map<ClusterNodeId, Nodes>& unheard, ProcessingTime now);
  void hold(const NodeFault& fault, ProcessingTime now);
  void choose_link_ends();
  template <class Predicate>
  void readmit_if(Predicate matches, ProcessingTime now);

  ClusterNodeId leader_;
  std::map<ClusterNodeId, Report> reports_;
  std::map<NodeFault::Key, ProcessingTime> unheard_since_;
  std::map<NodeFault::Key, Held> held_;
  std::map<NodeFault::Key, Held> readmitted_;  // for the backoff
  std::vector<Change> changes_;
  std::optional<ProcessingTime> reviewed_;
};

}  // namespace weir
