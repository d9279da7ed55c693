// A checkpoint names the edge of its in-flight records by the operators at both ends. When a release inserts an operator into existing
// plans, such an edge becomes two, and the records belong on the second one, since they have already left their sender. Pure.
#pragma once

#include <string>
#include <string_view>

#include <weir/graph/plan.hpp>

namespace weir {

/// Ends the name of the operator that compacts a changelog in batch mode, which release 0.12 has inserted after the scan.
inline constexpr std::string_view kCompactionSuffix = "/remaining rows";
/// Ends the name of the operator that restores the metadata of retractions, which release 0.14 has inserted after the scan.
inline constexpr std::string_view kMetadataSuffix = "/metadata of current rows";

/// Returns the label that an edge had before operators were inserted at its start. Empty for any other edge.
std::string label_before_insertion(const Plan& plan, std::size_t graph_edge);

}  // namespace weir
