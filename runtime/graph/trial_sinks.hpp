// The sinks of a trial replace those of the real job, so neither may continue from the other's state: the real job would skip the rows that
// only the trial has written, and the trial would publish the real job's pending output. They therefore have other names, which also
// identify a checkpoint as that of a trial. Pure.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

/// Returns the operators whose state the trial must drop if it starts from a savepoint of the real job. Materialized views keep their
/// names, since they write nothing.
std::vector<std::string> rename_trial_sinks(JobGraph& graph);

/// Throws PermanentFailure if this operator of a checkpoint is the sink of a trial, and the job is no trial.
void refuse_state_of_trial(const std::string& stored_operator, const JobGraph& job);

}  // namespace weir
