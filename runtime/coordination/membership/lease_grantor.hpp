// Grants leases for the leader of one term, and knows when they have expired. Pure; nothing is stored.
//
// A voter that has confirmed a term never confirms an earlier one. Every lease is counted from a time at which a quorum still confirmed
// this term. All leases of earlier leaders are therefore counted from before this term's first quorum, however long those leaders paused.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>

#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>

namespace weir {

class LeaseGrantor {
 public:
  /// A voter has answered the check that was sent at `asked`. The leader confirms itself in the same way.
  void confirm(std::uint64_t voter, ProcessingTime asked, const std::set<std::uint64_t>& voters, ProcessingTime now);
  /// Returns the part of `wanted` that the last quorum covers, if any.
  std::optional<Duration> grant(ClusterNodeId node, Duration wanted, ProcessingTime now);
  /// No lease of this node, from any leader so far, is counted from a later time. Absent until a quorum has confirmed the term.
  std::optional<ProcessingTime> last_renewal(ClusterNodeId node) const;
  bool is_confirmed() const { return first_quorum_.has_value(); }

 private:
  std::map<std::uint64_t, ProcessingTime> confirmed_;  // by voter
  std::optional<ProcessingTime> first_quorum_;         // when its last answer arrived
  std::optional<ProcessingTime> last_quorum_;          // when its oldest check was sent
  std::map<ClusterNodeId, ProcessingTime> granted_;
};

}  // namespace weir
