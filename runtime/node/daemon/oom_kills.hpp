// The kernel's OOM killer sends an ordinary SIGKILL. Only its counter tells that apart from a kill by a person or another program.
#pragma once

#include <cstdint>

#include <weir/base/time.hpp>

namespace weir {

/// Makes this process and its future children the OOM killer's first choice. Async-signal-safe.
void prefer_for_oom_kill();

/// One thread.
class OomKills {
 public:
  static constexpr Duration kSampleInterval{10'000};  // a large process takes seconds to exit

  OomKills();
  /// Call it at least once per interval.
  void sample(ProcessingTime now);
  /// Whether the kernel has killed a process of this cgroup, or without cgroup v2 of this machine, in the last few intervals.
  bool happened_recently() const;

 private:
  std::uint64_t older_;
  std::uint64_t newer_;
  ProcessingTime sampled_{};
};

}  // namespace weir
