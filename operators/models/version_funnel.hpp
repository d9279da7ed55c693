// All tasks of a model must get its versions in the same order, and a stream that brings a record a day must not hold their event time
// back. So versions pass through one task, which tells the end of time at once, and are broadcast from there.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

/// That task's operator, for records of any type. Without a name.
GraphNode version_funnel();

/// Gives one task to all that feeds the funnel, if that feeds nothing else. A source then reads its files one after the other.
void narrow_before_funnel(JobGraph& graph, NodeId funnel);

}  // namespace weir
