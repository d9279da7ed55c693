// What to say of a running job that has no cause: that it is paused or idle, that it runs at full speed, or that it keeps up and how much
// headroom it has. Pure.
#pragma once

#include <cstdint>
#include <optional>

#include <weir/coordination/bottleneck_causes.hpp>

namespace weir::diagnosis {

/// A fact for each operator that has some. It is worth saying beside any cause, too.
void add_state_on_disk(const JobPicture& picture, std::vector<std::string>& facts);

class GoodHealth {
 public:
  /// To be called for each picture in which all tasks have figures. `pace` is the worst bottleneck, if there is one.
  api::HealthInfo observe(const JobPicture& picture, const Bottleneck* pace, const Explanation* explanation);

 private:
  std::optional<std::int64_t> record_ms_;  // when records last moved
  std::optional<std::int64_t> began_ms_;
  double peak_ = 0;  // the share of time that the fullest task was in use, fading
};

}  // namespace weir::diagnosis
