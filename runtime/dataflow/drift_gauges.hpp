// The gauges by which an operator tells the job's diagnosis that its results differ from their source.
#pragma once

#include <string_view>

#include <weir/dataflow/operator.hpp>
#include <weir/dataflow/operator_metrics.hpp>

namespace weir::drift {

inline constexpr std::string_view kHeldTables = "held_tables";  // including paused ones
inline constexpr std::string_view kDeadLetters = "dead_letters";
inline constexpr std::string_view kTablesWithStaleRows = "tables_with_stale_rows";  // which the source has dropped
inline constexpr std::string_view kDifferingRows = "verify_differing_rows";         // that the latest verification has not repaired
inline constexpr std::string_view kSuspended = "suspended";                         // 1 for a source of a suspended view

/// Any thread. `metrics` may be null.
inline void show(OperatorMetrics* metrics, std::string_view gauge, double value) {
  if (metrics != nullptr) metrics->metric({std::string(gauge), MetricKind::Gauge, 0, 0, {}, {}, {}})->value = value;
}

inline void show_suspension(OperatorMetrics* metrics, const std::string& reason) {
  show(metrics, kSuspended, 1);
  if (metrics != nullptr) metrics->show_wait(reason);
}

}  // namespace weir::drift
