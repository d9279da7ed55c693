// A logarithmic histogram of durations. The difference of two readings gives the percentiles of the period between them. There are four
// buckets per power of two, starting at a microsecond, so the error of a percentile is at most one eighth. A value.
#pragma once

#include <cstdint>
#include <map>
#include <optional>

#include <weir/record/record.hpp>

namespace weir {

struct TimeHistogram {
  std::map<std::uint32_t, std::uint64_t> buckets = {};  // the counts of the non-empty buckets
  std::uint64_t count = 0;
  double sum_ns = 0;

  /// Adds a duration `times` times. A negative duration counts as 0.
  void add(std::int64_t nanoseconds, std::uint64_t times = 1);
  void add(const TimeHistogram& other);
  /// What was counted after an earlier reading of the same histogram.
  TimeHistogram since(const TimeHistogram& earlier) const;
  /// The duration that `share` of the counts do not exceed: 0.5 for the median, 1 for the longest. Empty when nothing was counted.
  std::optional<double> quantile_ns(double share) const;

  /// Returns the exclusive upper bound of a bucket.
  static double end_ns(std::uint32_t bucket);
};
WEIR_LAZY_RECORD(TimeHistogram, buckets, count, sum_ns);

}  // namespace weir
