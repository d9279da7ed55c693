// Decides when a job's store stops waiting for a node, which may be its own. The deadline measures the time without progress, and doubles
// after each expiry, so a slow disk eventually gets the time that it needs. Most faults are found earlier by a probe (disk_watch.hpp).
//
// Pure. It counts ticks instead of reading a clock, so a pause of the process expires nothing.
#pragma once

#include <map>
#include <set>

#include <weir/base/result.hpp>
#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>

namespace weir {

namespace error_codes {
inline constexpr ErrorCode kDiskTimeout{"disk_timeout"};  // a request to a disk or to another node's store has made no progress
}

class StoreDeadlines {
 public:
  static constexpr Duration kTick{1000};
  static constexpr Duration kFirstDeadline{20'000};
  static constexpr Duration kHedgeAfter{2000};  // a read that waits this long for the local disk also asks the other nodes

  void progressed(ClusterNodeId node) { waited_.erase(node); }

  /// Call it every kTick with the nodes that requests wait for. Returns the overdue nodes, and how long each has made no progress.
  std::map<ClusterNodeId, Duration> tick(const std::set<ClusterNodeId>& awaited) {
    std::erase_if(waited_, [&](const auto& entry) { return !awaited.contains(entry.first); });
    std::map<ClusterNodeId, Duration> overdue;
    for (const ClusterNodeId node : awaited) {
      Duration& deadline = deadlines_.try_emplace(node, kFirstDeadline).first->second;
      waited_[node] += kTick;
      if (waited_[node] < deadline) continue;
      overdue[node] = deadline;
      deadline *= 2;
      waited_.erase(node);
    }
    return overdue;
  }

 private:
  std::map<ClusterNodeId, Duration> waited_;
  std::map<ClusterNodeId, Duration> deadlines_;
};

}  // namespace weir
