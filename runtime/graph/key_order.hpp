// The records of a key that wait in an asynchronous operator or a lookup join must go to the key's new task at a rescale, or newer records
// would overtake them. split_order.hpp covers streams that have no key. There are three cases:
//
//   1. The operator's input is routed by key. That routing also distributes the stored records.
//   2. It follows a keyed operator whose results still have the key's field. GraphEdge::key_routing distributes them by that field.
//   3. The key is not in the records, or a user's function partitions them. Checkpoints then wait for the calls, so that they store none.
//      One that has stored some after its timeout cannot be rescaled.
//
// A live change waits for the calls in case 2 as well, because it can move keys between tasks that keep running.
#pragma once

#include <vector>

#include <weir/graph/job_graph.hpp>

namespace weir {

/// Returns the keys of the nearest edges that partition the records of `edge`, which may be `edge` itself. That of a custom partitioner has
/// no type. Empty if the records are not partitioned by their content.
std::vector<KeyField> partition_keys(const JobGraph& graph, const GraphEdge& edge);

/// The subject of an annotation that names the table of an operator's waiting records in case 3. Releases up to 0.21 did not wait for the
/// calls and stored no such annotation, so a rescale from their checkpoints only warns.
inline constexpr const char* kUnknownKeysSubject = "unknown keys in ";

/// Whether this edge of a plan's graph leads to an asynchronous operator in case 3.
bool feeds_calls_of_unknown_keys(const JobGraph& graph, const GraphEdge& edge);

/// Whether any edge does.
bool checkpoints_await_calls(const JobGraph& graph);

}  // namespace weir
