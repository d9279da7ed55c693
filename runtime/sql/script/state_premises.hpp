// State is found again by its name, which an edited filter does not change. Yet a sum that goes on under another filter, or an
// aggregate that begins in the middle, is the result of neither query. So each operator with state stores its premises: the tables,
// filters and states that its rows come through, and the settings that it declares. Whoever compares two outlines of a job finds them
// among the settings.
//
//   the list "premises" := (name '\n' value)*        one entry for each setting, stored by task 0 and given to all
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/sql/graph_builder.hpp>
#include <weir/state/state_outline.hpp>

namespace weir::sql {

inline constexpr const char* kPremisesTable = "premises";

/// By the nodes that have state: what their rows come through, in words that aliases and the order of conditions do not change.
using Premises = std::map<NodeId, std::string>;
Premises premises_of(const GraphBuilder& builder);

/// Has these nodes declare and store theirs.
JobGraph with_premises(JobGraph graph, const Premises& premises);

/// Of the entries of the stored list; without effects.
std::map<std::string, StateSetting> settings_of_premises(const std::vector<std::string>& entries);

/// Whether a note about a change says that it wants `--accept`, and for which state; empty if it does not.
std::string state_to_accept(const std::string& note);

}  // namespace weir::sql
