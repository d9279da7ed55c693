// Rules for current and recent outages: the job has failed, waits for slots, restarts or has lost a node, or a worker or server does not
// respond. They read the job's status and events, which are also available to a new leader. Pure.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>

#include <weir/coordination/finding.hpp>
#include <weir/coordination/job_observation.hpp>
#include <weir/coordination/task_spans.hpp>

namespace weir::diagnosis {

struct JobPast {
  const std::deque<api::EventInfo>& events;
  std::optional<std::int64_t> behind_ms = {};  // since when the job has not been seen to keep up
  std::optional<api::LagInfo> lag = {};
  bool had_bottleneck = false;  // a bottleneck was reported since then, so an outage is not the only reason for the lag
};

/// Requires a job whose status is "failed".
Finding failure_of(const JobObservation& job, const Error& why);
/// Requires a job that has not ended.
void find_outages(const JobObservation& job, const JobPast& past, Findings& findings);
/// Reports tasks that send no metrics, and operators that wait for an unavailable server. Requires a running job with a shape.
void find_silences(const JobObservation& job, const TaskSpans& spans, Findings& findings);

}  // namespace weir::diagnosis
