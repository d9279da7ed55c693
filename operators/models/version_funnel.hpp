// All tasks of a model must receive its versions in the same order, and a stream with one record a day must not hold back their watermark.
// Versions therefore pass through a single task, which emits the final watermark immediately and broadcasts them.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

/// Returns the unnamed node of that task, for records of any type.
GraphNode version_funnel();

/// Sets the parallelism to 1 for upstream operators that feed only the funnel, so that a source reads its files in order.
void narrow_before_funnel(JobGraph& graph, NodeId funnel);

}  // namespace weir
