// A checkpoint stores the records that wait in or before an asynchronous operator. At another parallelism they must go to the task that
// then reads their split, or newer records of the split would overtake them. Batches therefore keep Origin::split_number on the forward
// edges from a source to such an operator. Other edges merge the batches of all splits, and erase the number.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

/// `graph` is that of a plan, in which the ends of a forward edge have the same parallelism.
bool separates_splits(const JobGraph& graph, const GraphEdge& edge);

}  // namespace weir
