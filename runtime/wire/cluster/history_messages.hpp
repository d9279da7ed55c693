// The messages that replicate job histories between nodes. The packet identifies the job. Values.
//
//   leader -> all that may lead    HistorySteps                     as they are made
//   node   -> another              HistoryWanted -> HistoryCopy     job after job, when it has started or has missed steps
#pragma once

#include <cstdint>
#include <vector>

#include <weir/coordination/job_history.hpp>

namespace weir::wire {

struct HistorySteps {
  std::vector<HistoryStep> steps;
};
WEIR_LAZY_RECORD(HistorySteps, steps);

/// Requests the history of the first job whose id is at least the packet's.
struct HistoryWanted {};
WEIR_LAZY_RECORD(HistoryWanted);

/// The sender's whole history of a job. Job 0 means that it has no further jobs.
struct HistoryCopy {
  std::vector<HistoryStep> steps;
};
WEIR_LAZY_RECORD(HistoryCopy, steps);

}  // namespace weir::wire
