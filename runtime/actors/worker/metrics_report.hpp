// Keeps the cost of a worker's reports to the leader low, whether it has hundreds of tasks or nothing to do. Pure.
#pragma once

#include <weir/base/time.hpp>
#include <weir/dataflow/task_figures.hpp>

namespace weir {

class ReportPace {
 public:
  static constexpr Duration kShortest{500};

  /// Returns the time from this report to the next one.
  Duration after(const std::vector<wire::TaskFigures>& tasks);

 private:
  std::uint64_t records_ = 0;
  std::uint64_t idle_reports_ = 0;
};

/// Sums the loads of key groups into the first task that sends to each vertex. They would otherwise grow with the square of the parallelism.
void combine_key_loads(std::vector<wire::TaskFigures>& tasks);

}  // namespace weir
