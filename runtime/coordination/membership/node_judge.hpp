// Decides for the leader of one term which verdicts to log and to erase. Pure.
//
// A node is declared dead only when its workers are gone: it said goodbye, its process has evidently exited, or its lease has expired.
// The decision is final for the term, because a proposal that seems lost may still be committed.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include <weir/coordination/lease_grantor.hpp>
#include <weir/coordination/membership.hpp>
#include <weir/coordination/node_verdicts.hpp>

namespace weir {

class NodeJudge {
 public:
  struct Evidence {
    const Membership& view;
    const LeaseGrantor& leases;
    const NodeVerdicts& verdicts;
    const std::map<ClusterNodeId, ClusterNode>& admitted;  // the nodes of the cluster's state
  };

  /// Returns the changes to propose now, each as a command of its own. A change is repeated until the log has it.
  std::vector<EntryChange> review(const Evidence& evidence, ProcessingTime now);
  /// True while a change of the node's verdict is on its way to the log.
  bool is_pending(ClusterNodeId node) const { return pending_.contains(node); }

 private:
  struct Proposal {
    EntryChange change;
    ProcessingTime due;
  };

  std::map<ClusterNodeId, Proposal> pending_;
};

}  // namespace weir
