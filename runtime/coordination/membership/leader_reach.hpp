// Raft keeps a leader that reaches a quorum, but a node that the leader cannot reach runs no tasks and serves no replicas. This class
// decides when the leader should transfer its leadership to a voter that reaches more nodes. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <map>
#include <optional>

#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>

namespace weir {

class LeaderReach {
 public:
  /// Call it for each heartbeat of a voter, which hears `advantage` more nodes than the leader. Returns true if it should lead now.
  bool prefers(ClusterNodeId voter, std::ptrdiff_t advantage, ProcessingTime now) {
    Candidate& candidate = candidates_[voter];
    if (advantage < kLeastAdvantage) {
      candidate.better_since.reset();
      return false;
    }
    if (!candidate.better_since) candidate.better_since = now;
    if (now < std::max({*candidate.better_since + kConfirmation, candidate.retry_at, next_transfer_})) return false;
    candidate.retry_at = now + kRetryDelay;
    next_transfer_ = now + kConfirmation;
    return true;
  }

 private:
  static constexpr std::ptrdiff_t kLeastAdvantage = 2;  // one failed link costs a node under any leader
  static constexpr Duration kConfirmation{3000};        // nodes notice a peer's arrival or death at different times
  static constexpr Duration kRetryDelay{60'000};        // a transfer that fails blocks the log for an election timeout

  struct Candidate {
    std::optional<ProcessingTime> better_since;
    ProcessingTime retry_at;
  };

  std::map<ClusterNodeId, Candidate> candidates_;
  ProcessingTime next_transfer_;
};

}  // namespace weir
