// Divides a source's rate limit among its tasks, some of which may have no split or a quiet one. Shares follow recent usage by max-min
// fairness: a task that was not throttled gets slightly more than it used, and the others share the rest. The shares of a source add up to
// 1, so the limit is never exceeded. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include <weir/graph/job_shape.hpp>

namespace weir {

/// What a source's task has done since its attempt began.
struct SourceWork {
  std::uint64_t ran_ns = 0;
  std::uint64_t records = 0;
  std::uint64_t limited = 0;  // how often it was throttled
};

class RateShares {
 public:
  static constexpr Duration kWindow{500};

  /// Starts a new attempt, with equal shares and counters at zero.
  void restart();
  /// `rates` holds records per second by source, and `tasks` is indexed by task number. Call this at least about once per window. Returns
  /// true if the shares have changed.
  bool observe(const JobShape& shape, const std::map<std::string, double>& rates, const std::map<std::uint32_t, SourceWork>& tasks);
  /// Returns each task's share of its source's rate. Tasks that are not listed have equal shares.
  const std::map<std::uint32_t, double>& shares() const { return shares_; }

 private:
  bool distribute(const std::vector<std::uint32_t>& numbers, double rate, const std::map<std::uint32_t, SourceWork>& tasks);

  std::map<std::uint32_t, SourceWork> before_;
  std::map<std::uint32_t, double> shares_;
};

}  // namespace weir
