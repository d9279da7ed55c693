// A checkpoint names the edge of its in-flight records by the operators at both ends. When a release inserts an operator into existing
// plans, such an edge becomes two, and the records belong on the second one, since they have already left their sender. Pure.
#pragma once

#include <string>

#include <weir/graph/plan.hpp>

namespace weir {

/// Returns the label that an edge had before operators were inserted at its start. Empty for any other edge.
std::string label_before_insertion(const Plan& plan, std::size_t graph_edge);

}  // namespace weir
