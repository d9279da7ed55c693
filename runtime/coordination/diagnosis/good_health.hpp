// Describes a running job that has no problem: it is paused, idle, running at full speed, or keeping up with some headroom. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/coordination/bottleneck_causes.hpp>

namespace weir::diagnosis {

/// Adds a fact for each operator that has state on disk. These facts are also shown together with any cause.
void add_state_on_disk(const JobPicture& picture, std::vector<std::string>& facts);

class GoodHealth {
 public:
  /// Call this for each picture in which all tasks have metrics. `pace` is the worst bottleneck, or null.
  api::HealthInfo observe(const JobPicture& picture, const Bottleneck* pace, const Explanation* explanation);

 private:
  std::optional<std::int64_t> record_ms_;  // when records last moved
  std::optional<std::int64_t> began_ms_;
  double peak_ = 0;  // the decaying peak utilization of the busiest task
};

}  // namespace weir::diagnosis
