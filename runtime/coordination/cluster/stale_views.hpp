// Finds the materialized views whose job runs, but which no longer follow their tables: they are suspended, or they read a view that is
// suspended, or whose job has failed or is stopped. Pure.
#pragma once

#include <map>
#include <string>

#include <weir/coordination/cluster_state.hpp>

namespace weir {

/// Returns a notice for the readers of each such view, by job and by the view's name.
std::map<JobId, std::map<std::string, std::string>> stale_views(const ClusterState& state);

}  // namespace weir
