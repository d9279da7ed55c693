// Keeps the latest machine metrics of each node, tracks how fast its disk fills, and describes the node's problem in one sentence. Job
// diagnoses query it about the job's nodes. Nodes are identified by name. Pure; times are milliseconds since 1970.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

#include <weir/base/result.hpp>
#include <weir/coordination/health_records.hpp>
#include <weir/coordination/trend.hpp>

namespace weir {

/// A machine, as its node has measured it.
struct MachineLoad {
  std::uint32_t cores = 0;         // 0: not known
  std::optional<double> cpu = {};  // the recent utilization of all cores
  std::optional<std::uint64_t> memory_used_bytes = {};
  std::optional<std::uint64_t> memory_bytes = {};
  std::optional<std::uint64_t> disk_free_bytes = {};  // this and the next: of the file system with its checkpoints
  std::optional<std::uint64_t> disk_bytes = {};
};

class NodeMonitor {
 public:
  /// Records the metrics that a node has sent.
  void observe(std::int64_t now_ms, const std::string& node, const MachineLoad& load);
  /// Marks a node as unresponsive until it sends metrics again. Repeated calls are harmless.
  void miss(std::int64_t now_ms, const std::string& node);
  /// Records that the node's store has rejected a checkpoint part, which can happen while its file system has space. The problem is
  /// reported for 90 seconds, or until a full file system has space again.
  void store_failed(std::int64_t now_ms, const std::string& node, const std::string& why, const SharedErrorDetails& details = {});
  /// Removes a node that is no longer a member.
  void forget(const std::string& node) { nodes_.erase(node); }

  /// Absent if the node has no problem.
  std::optional<api::HealthInfo> problem(std::int64_t now_ms, const std::string& node) const;
  /// Like problem(), but only for a disk that is or will soon be full.
  std::optional<api::HealthInfo> disk_problem(const std::string& node) const;
  /// True if the only disk problem is that the checkpoints of a job have reached their limit.
  bool has_only_full_store(const std::string& node) const;
  /// Null when the node is missing or has sent nothing.
  const MachineLoad* load(const std::string& node) const;
  /// Returns the total cores of all responsive nodes, or 0 if it is unknown.
  std::uint32_t cores() const;

 private:
  struct Node {
    MachineLoad load;
    std::optional<std::int64_t> heard_ms;
    std::optional<std::int64_t> missed_ms;
    std::optional<std::int64_t> disk_since_ms;  // this and the next two: when the resource became scarce
    std::optional<std::int64_t> memory_since_ms;
    std::optional<std::int64_t> cpu_since_ms;
    Trend disk_free{120s};
    Error store_failure;
    std::int64_t store_failed_ms = 0;
  };

  std::map<std::string, Node> nodes_;
};

}  // namespace weir
