// Three rules that decide whether a job's trouble is the fault of a node. Each job has its own instances. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <weir/base/time.hpp>
#include <weir/coordination/cluster_node.hpp>
#include <weir/dataflow/task_figures.hpp>

namespace weir {

/// A link between workers may break once by chance. It has failed if one of its ends also lost a link in a recent attempt.
class BrokenLinks {
 public:
  using Link = std::pair<ClusterNodeId, ClusterNodeId>;

  void broke(const Link& link) { current_.push_back(link); }
  /// The node or its worker has failed, which explains its links in this attempt.
  void excuse(ClusterNodeId node) { excused_.insert(node); }
  /// Call it when an attempt is over. Returns the failed links.
  std::vector<Link> conclude(ProcessingTime now);

 private:
  std::vector<Link> current_;
  std::set<ClusterNodeId> excused_;
  std::map<Link, ProcessingTime> earlier_;
};

/// A file error or a failed start is blamed on its node, until so many attempts have failed that the job must be the cause.
class LocalErrors {
 public:
  /// Records an error, and returns true if the node has had one before.
  bool add(ClusterNodeId node, ProcessingTime now);
  /// Returns true if the job may make another attempt without nodes().
  bool spend_retry();
  void on_checkpoint(ProcessingTime now);
  const std::set<ClusterNodeId>& nodes() const { return nodes_; }

 private:
  std::set<ClusterNodeId> nodes_;
  std::uint32_t retries_ = 0;
  ProcessingTime last_;
};

/// Finds a task that is blocked in file operations or waits for disk space, by its own metrics. If tasks on several nodes are blocked, the
/// file server or the job is the cause. The deadline doubles after each verdict, so a job whose writes are slow everywhere stops moving.
class BlockedTasks {
 public:
  void observe(ClusterNodeId node, const wire::TaskFigures& task, ProcessingTime now);
  std::optional<ClusterNodeId> take_verdict();
  void restart() { tasks_.clear(); }
  /// Restores the first deadline after a series of checkpoints without blocked tasks.
  void on_checkpoint();

 private:
  static constexpr Duration kFirstDeadline{12'000};  // well below the hang timeout, which counts against the job

  struct Run {
    ClusterNodeId node = 0;
    std::uint64_t busy_ns = 0;  // changes when a run of the task ends
    std::uint64_t disk_ns = 0;  // at that time
    Duration blocked{0};
    std::optional<ProcessingTime> full_since = {};  // the first of the consecutive reports of a full disk
  };

  std::map<std::uint32_t, Run> tasks_;
  Duration deadline_ = kFirstDeadline;
  Duration longest_{0};     // since the last checkpoint
  std::uint32_t calm_ = 0;  // the length of that series
};

}  // namespace weir
