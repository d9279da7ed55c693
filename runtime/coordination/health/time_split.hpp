// Tasks report the cumulative time that they have spent in each state. This type converts the difference of two reports to shares of time,
// for the diagnosis, the API and the autoscaler. A value.
#pragma once

#include <cstdint>

#include <weir/coordination/health_records.hpp>
#include <weir/dataflow/operator_profile.hpp>

namespace weir {

/// Shares of a time interval, one for each state of StateTimes.
struct TimeSplit {
  double busy = 0;
  double core = 0;
  double blocking = 0;
  double disk = 0;
  double server = 0;
  double backpressured = 0;
  double idle = 0;

  /// Returns the shares between two reports of a task. All are 0 if no time has passed.
  static TimeSplit between(const StateTimes& before, const StateTimes& now);
  /// Returns the shares of one operator, relative to the `of_ns` that have passed for its task.
  static TimeSplit between(const StateTimes& before, const StateTimes& now, std::uint64_t of_ns);

  /// Waiting for something outside the job.
  double waiting() const { return blocking + disk + server; }
  /// The share that is neither idle nor backpressured. It is close to 1 for a bottleneck.
  double occupied() const { return busy + core + waiting(); }
  api::TimeShares shown() const;
};

/// Returns the increase of a counter, at least 0: counters that are derived from several clocks can decrease slightly.
constexpr std::uint64_t rise(std::uint64_t before, std::uint64_t now) { return now > before ? now - before : 0; }

}  // namespace weir
