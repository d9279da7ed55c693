// The part of /metrics that is about health, lag, tasks, operators and machines. Pure.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/node/api_handlers.hpp>
#include <weir/node/metrics_text.hpp>

namespace weir {

void write_machine_metrics(MetricsText& text, const std::vector<api::NodeInfo>& nodes);
/// Writes the metrics of running jobs, and the health of jobs that failed within the last hour.
void write_monitor_metrics(MetricsText& text, const JobHost& host);

}  // namespace weir
