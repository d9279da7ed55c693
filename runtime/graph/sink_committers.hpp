// Some sinks write in parallel, but must publish a checkpoint in one commit. Their tasks send descriptions of what they have written to a
// committer, a single task that the planner adds. Sinks with the same target share it:
//
//   sink "orders" (4 tasks)   ──▶ ┌──────────────────┐
//   sink "orders-2" (2 tasks) ──▶ └ orders committer ┘
//
// No barrier overtakes these descriptions. So the committer has everything that the sinks emit in before_snapshot() when it takes the same
// checkpoint, even an unaligned one. Pure.
#pragma once

#include <weir/graph/job_graph.hpp>

namespace weir {

/// The GraphNode::make of such a sink. Its operator must be a RejectingSinkOperator, so that its input counts as written.
struct FactoryWithCommitter {
  static constexpr std::uint32_t kPort = 1;

  OperatorFactory make;
  OperatorFactory make_committer;             // it gets one input for each sink
  const RecordType* type = nullptr;           // of the descriptions
  std::string target;                         // if it is empty, the committer is not shared
  std::optional<Routing> input_routing = {};  // replaces the routing of the sink's input

  std::unique_ptr<Operator> operator()() const { return make(); }
};

/// Rewrites the graph as above. Does nothing when it is called again.
void add_committers(JobGraph& graph);

bool is_committer(const GraphNode& node);
/// A shared committer is named after the first of its sinks in alphabetical order.
inline std::string committer_name(const std::string& sink) { return sink + " committer"; }

}  // namespace weir
