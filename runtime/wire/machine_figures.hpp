// A node's machine metrics. The node sends them to the leader with each heartbeat, and the HTTP API shows them unchanged. A value.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/record/record.hpp>

namespace weir::api {

/// Rates cover the last few seconds. Metrics that the system does not provide are absent.
struct MachineInfo {
  std::int64_t up_since_ms = 0;                         // when the node's process started
  std::optional<double> cores = {};                     // available to the node: the machine's, or its cgroup's quota
  std::optional<double> cpu = {};                       // the share of these that is in use, from 0 to 1
  std::optional<std::uint64_t> memory_used_bytes = {};  // without caches that can be dropped
  std::optional<std::uint64_t> memory_bytes = {};       // the machine's, or its cgroup's limit
  std::optional<std::uint64_t> disk_free_bytes = {};    // the disk metrics describe the checkpoints' file system
  std::optional<std::uint64_t> disk_bytes = {};
  std::optional<double> disk_write_bytes_per_s = {};
  std::optional<double> network_in_bytes_per_s = {};  // the network metrics cover all interfaces except the loopback
  std::optional<double> network_out_bytes_per_s = {};
};
WEIR_LAZY_RECORD(MachineInfo, up_since_ms, cores, cpu, memory_used_bytes, memory_bytes, disk_free_bytes, disk_bytes, disk_write_bytes_per_s,
                 network_in_bytes_per_s, network_out_bytes_per_s);

}  // namespace weir::api
