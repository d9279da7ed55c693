// Input that a source has acknowledged cannot be read again, so its results must be safe by then. A checkpoint in a state directory keeps
// them safe, but a temporary checkpoint is lost with its process. With temporary checkpoints, a job with such a source therefore flushes:
// barriers wait for queued records and asynchronous calls, sinks keep no file open across a checkpoint, and the source acknowledges a
// checkpoint only after all sinks have published it. Pure.
#pragma once

#include <optional>
#include <string>

#include <weir/graph/job_graph.hpp>

namespace weir {

bool acknowledges_input(const JobGraph& graph);

/// Flushing does not save what windows and joins hold. Returns a warning about that for a job with temporary checkpoints, if it applies.
std::optional<std::string> temporary_state_warning(const JobGraph& graph);

}  // namespace weir
