// A sink that keeps one row per key declares that in its GraphNode. Its tasks then compute net changes in front of it
// (dataflow/net_changes.hpp), which adds no operator to the plan. Pure.
#pragma once

#include <weir/dataflow/net_changes.hpp>
#include <weir/graph/job_graph.hpp>

namespace weir {

struct KeyedSink {
  NetChangeOptions options;
  Routing routing;  // of its input, by key groups
};

bool has_keyed_sinks(const JobGraph& graph);
/// Whether a sink holds deletions back until a consistent checkpoint.
bool needs_consistent_barriers(const JobGraph& graph);

/// Lets a routing that works with any number of channels choose key groups instead.
Routing through_key_groups(Routing routing);

/// Returns the factory of the node's operator, with net changes if it is a keyed sink.
OperatorFactory factory_of(const GraphNode& node, std::uint32_t key_groups);

}  // namespace weir
