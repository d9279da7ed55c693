// A source's limit holds for all its tasks together, but each task counts for itself, and some have no split or a quiet one. So the
// limit is dealt out by what the tasks used of late (max-min fairness): one that the limit did not stop keeps a little more than it
// used, and the others share the rest. The shares of a source always add up to 1, so the limit is never exceeded. Pure.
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
  std::uint64_t limited = 0;  // times that the limit stopped it
};

class RateShares {
 public:
  static constexpr Duration kWindow{500};

  /// An attempt begins: tasks have equal shares, and count from nothing.
  void restart();
  /// `rates` by source, in records a second; `tasks` by number. To be called about once in a window, or more often. True when the
  /// shares have changed.
  bool observe(const JobShape& shape, const std::map<std::string, double>& rates, const std::map<std::uint32_t, SourceWork>& tasks);
  /// By task: its part of its source's rate. Tasks that are not here have equal parts.
  const std::map<std::uint32_t, double>& shares() const { return shares_; }

 private:
  bool deal(const std::vector<std::uint32_t>& numbers, double rate, const std::map<std::uint32_t, SourceWork>& tasks);

  std::map<std::uint32_t, SourceWork> before_;
  std::map<std::uint32_t, double> shares_;
};

}  // namespace weir
