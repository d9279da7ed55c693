// Input that a source has acknowledged cannot be read again, so its results must be safe by then. A checkpoint in a state directory keeps
// them safe, but a temporary checkpoint is lost with its process. With temporary checkpoints, a job with such a source therefore flushes:
// barriers wait for queued records and asynchronous calls, sinks keep no file open across a checkpoint, and the source acknowledges a
// checkpoint only after all sinks have published it.
//
// Flushing does not save what windows, joins and aggregates hold. A source that feeds one acknowledges nothing until the job has finished.
// No earlier position would do: a run that starts there would recompute published results from a part of their input. Pure.
#pragma once

#include <optional>
#include <string>

#include <weir/dataflow/downstream.hpp>
#include <weir/graph/job_graph.hpp>

namespace weir {

bool acknowledges_input(const JobGraph& graph);

Downstream find_downstream(const JobGraph& graph, NodeId source);

/// For a job with temporary checkpoints: throws Failure if clients would wait for acknowledgements that must be withheld.
void check_temporary_state(const JobGraph& graph);

/// For a job with temporary checkpoints: says what becomes of the input in its state, if that matters.
std::optional<std::string> temporary_state_warning(const JobGraph& graph);

}  // namespace weir
