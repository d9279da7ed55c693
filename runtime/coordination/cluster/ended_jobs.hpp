// Ended jobs are kept, so that people see how each ended and can go on from the last checkpoint of one that was stopped or failed. A
// cluster that runs hundreds of short jobs an hour cannot keep them all. This tells which of them go; the leader logs that.
//
// Those that finished are counted by themselves: any number of them push out no job that has something left to do. A job stays for a
// moment whatever the limits are, for those who wait for its end. Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include <weir/coordination/cluster_state.hpp>

namespace weir {

struct KeptJobs {
  std::uint32_t most = 1000;  // that finished, and as many others
  Duration longest{0};        // since their end; 0: for ever

  friend bool operator==(const KeptJobs&, const KeptJobs&) = default;
};

struct OutdatedJobs {
  std::vector<JobId> jobs;              // that are to be forgotten; the first to end come first
  std::optional<std::int64_t> next_ms;  // when another one will be, if nothing else happens

  friend bool operator==(const OutdatedJobs&, const OutdatedJobs&) = default;
};

/// `now_ms` is of the clock that ended_ms is of.
OutdatedJobs outdated_jobs(const ClusterState& state, const KeptJobs& kept, std::int64_t now_ms);

}  // namespace weir
