// Describes quarantined nodes for the log, the list of nodes and the diagnosis of jobs. Pure functions.
#pragma once

#include <weir/coordination/finding.hpp>
#include <weir/coordination/quarantine.hpp>

namespace weir::diagnosis {

/// For example, "node 'c' is quarantined: its disk does not respond". The fault's error is among the facts.
Finding quarantine_finding(const NodeFault& fault, const ClusterState& state);
/// The same for a fault that is over.
Finding readmission_finding(const NodeFault& fault, const ClusterState& state);
/// Returns the value of api::NodeInfo::quarantine for a fault that applies to all jobs.
std::string_view quarantine_word(const NodeFault& fault);
/// Whether the replicas on the node may be unreadable. Those on a disk that is merely full are not.
bool endangers_replicas(const NodeFault& fault);

}  // namespace weir::diagnosis
