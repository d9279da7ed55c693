// Detects data skew: records are partitioned by key, so one task can be a bottleneck while its peers have spare capacity. Some imbalance is
// normal, so it is reported only if it is statistically significant and explains the bottleneck. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/coordination/backpressure.hpp>
#include <weir/coordination/finding.hpp>

namespace weir::diagnosis {

/// What a bottleneck does with its records.
enum class Work : std::uint8_t {
  Light,  // it computes, in a job that runs at full speed
  Heavy,  // it computes, and the job falls behind
  Waiting,
};

/// Reports a hot key or skew if the bottleneck's task receives too many records.
std::optional<Finding> find_skew(const JobPicture& picture, const Bottleneck& bottleneck, Work work);

/// Adds the task and its node to a finding of another cause if its peers are much less loaded. `op` is an index into the task's chain.
void add_uneven_load(Finding& finding, const JobPicture& picture, std::uint32_t task, std::size_t op);

}  // namespace weir::diagnosis
