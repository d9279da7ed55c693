// Sinks can commit in one transaction only over one connection. In a job that keeps transactions whole, the sinks of a commit group
// therefore run in one task, chained to a stateless operator that passes input i on to sink i:
//
//   orders ──▶ ┌────────┐ ──▶ sink "orders" ──▶ its dead letters
//   totals ──▶ └ commit ┘ ──▶ sink "totals"
//
// The sinks keep their names, their state and their outputs, so to a restore this is only a change of their parallelism. Pure.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

bool keeps_transactions_whole(const JobGraph& graph);

/// Rewrites the graph as above. Does nothing to other jobs, or when it is called again.
void join_commit_groups(JobGraph& graph);

/// Returns the edge that delivers the records of `edge` to the operator for which the job's author meant them.
const GraphEdge& final_edge(const JobGraph& graph, const GraphEdge& edge);

}  // namespace weir
