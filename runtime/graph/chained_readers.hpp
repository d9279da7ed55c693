// Operators can read the state of the operator at the head of their task, as the joins of a shared index do (task_head() in
// running_task.hpp). The job's graph connects that head to each reader by an edge with chained_routing(), and gives the readers their other
// inputs as usual. Only a head receives from other tasks, so the planner leads those inputs through it:
//
//   table ──▶ head ──▶ reader 1 ◀── stream 1                table, stream 1, stream 2 ──▶ head ══▶ reader 1
//                  └─▶ reader 2 ◀── stream 2     becomes                                       ╚═▶ reader 2
//
// The head has one input of its own, and must emit the batches of each further input on relay_port(). A task takes no new batch while an
// operator has postponed one, and checkpoints never store a reader's postponed batches. Before each batch, all readers have therefore seen
// everything that the head has stored.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

Routing chained_routing();
bool is_chained(const GraphEdge& edge);
/// Returns the head that a node must be chained to, if any.
std::optional<NodeId> head_of_reader(const JobGraph& graph, NodeId node);

/// Does nothing if the graph has been rewritten before.
void chain_readers(JobGraph& graph);
/// Returns the edge on which a head passes this one on, or null.
const GraphEdge* relaying_edge(const JobGraph& graph, const GraphEdge& edge);
/// Returns the node for which the records of this edge are meant.
NodeId reader_of(const JobGraph& graph, const GraphEdge& edge);

}  // namespace weir
