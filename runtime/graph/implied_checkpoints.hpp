// Some jobs need checkpoints although their user has asked for none: to acknowledge input, to write net changes, or to keep source
// transactions whole.
#pragma once

#include <optional>

#include <weir/graph/job_graph.hpp>

namespace weir {

/// The checkpoint interval of such a job. Empty for any other job.
std::optional<Duration> implied_checkpoint_interval(const JobGraph& graph);

}  // namespace weir
