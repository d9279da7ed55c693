// Keeps a cluster's catalog consistent. The rules are checked when a command of the log is applied, so they hold however statements,
// submissions and upgrades interleave:
//
//   - a stored object does not take a name that is in use
//   - whatever an object or a job uses exists, with the columns that it needs
//   - no object or job depends on itself
//   - the new links of a dataflow were derived from the current links of the jobs that they replace
//
// A job with a pending upgrade must satisfy them with its old and its new links. Without links, no command is refused. Pure.
#pragma once

#include <set>
#include <vector>

#include <weir/coordination/cluster_state.hpp>
#include <weir/graph/catalog_links.hpp>

namespace weir {

/// Returns the links of all stored objects and active jobs. The job of a stored materialized view counts until it is cancelled or forgotten.
std::vector<CatalogLinks> catalog_of(const ClusterState& state);

/// Returns the jobs that must not be forgotten automatically.
std::set<JobId> jobs_in_catalog(const ClusterState& state);

/// Returns the hashes of the stored code (graph/stored_code.hpp) of one function, or of all.
std::set<std::string> code_of_function(const CatalogObject& function);
std::set<std::string> code_in_catalog(const StoredEntries& entries);

Result<void> check_catalog(const ClusterState& state, const ClusterCommand& command);

}  // namespace weir
