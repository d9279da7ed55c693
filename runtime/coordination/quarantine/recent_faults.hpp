// The node faults that have affected one job, and the reason for its last restart. The diagnosis shows each until shortly after it is over.
// Pure. Times are kept on the monotonic clock, so that a step of the wall clock cannot reorder the faults.
#pragma once

#include <weir/coordination/fault_findings.hpp>

namespace weir {

class RecentFaults {
 public:
  void add(const NodeFault& fault, ProcessingTime now) { faults_[fault.key()] = {fault, now}; }
  /// `node` is 0 if no single node is to blame.
  void add_restart(ClusterNodeId node, const std::string& why, ProcessingTime now) { restart_ = Restart{node, why, now}; }
  /// Call it before update() while the job is not running.
  void prolong_restart();
  /// The diagnosis reports a lost node by other means.
  void forget(ClusterNodeId node);
  /// Returns the findings. `current` has the faults for which nodes are quarantined now, and `wall_ms` is the time since 1970.
  diagnosis::Findings update(const std::vector<NodeFault>& current, const ClusterState& state, ProcessingTime now, std::int64_t wall_ms);

  bool has(const NodeFault& fault) const { return faults_.contains(fault.key()); }
  bool has_faults() const { return !faults_.empty(); }
  bool empty() const { return faults_.empty() && !restart_; }

 private:
  struct Fault {
    NodeFault fault;
    ProcessingTime began;
    ProcessingTime until = {};
  };
  struct Restart {
    ClusterNodeId node = 0;
    std::string why;
    ProcessingTime began;
    std::optional<ProcessingTime> until = {};  // set by the next update()
  };

  std::map<NodeFault::Key, Fault> faults_;
  std::optional<Restart> restart_;
};

}  // namespace weir
