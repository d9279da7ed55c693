// After a failover, a node may have to start the workers of all jobs. These rules keep that load from starving the daemon, whose missed
// heartbeats would restart the jobs again. Pure.
#pragma once

#include <algorithm>
#include <bit>
#include <cstddef>
#include <optional>
#include <span>

#include <weir/base/time.hpp>

namespace weir {

class StartThrottle {
 public:
  /// A start that takes longer may be stuck, and no longer delays others.
  static constexpr Duration kStartTimeout{3000};

  explicit StartThrottle(std::size_t cores) : limit_(std::clamp<std::size_t>(cores, 2, 16)) {}

  /// Returns how many more workers may start. `loading` has the start times of those that have not yet loaded their jobs.
  std::size_t room(std::span<const ProcessingTime> loading, std::optional<ProcessingTime> lease, ProcessingTime now) const {
    if (lease && *lease <= now) return 0;  // they would be killed immediately
    const auto recent = std::ranges::count_if(loading, [&](ProcessingTime started) { return now - started < kStartTimeout; });
    return limit_ - std::min(limit_, static_cast<std::size_t>(recent));
  }

 private:
  std::size_t limit_;
};

/// Returns how far the nice value of workers lies above the daemon's. It grows by two whenever the workers per core double. A high fixed
/// value would starve a single worker on a machine that also runs other programs.
inline int worker_niceness(std::size_t workers, std::size_t cores) {
  constexpr int kHighest = 10;  // a ninth of the daemon's weight
  return std::min(kHighest, 1 + 2 * static_cast<int>(std::bit_width(workers / std::max<std::size_t>(cores, 1) / 2)));
}

}  // namespace weir
