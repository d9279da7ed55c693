// Validates a change request against a job's plan, and turns it into a command for the replicated log or into a one-line error. These are
// pure functions of the cluster's state.
#pragma once

#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

/// Returns the command for a valid request. `live` is null if the job is not running; `nodes` is empty for a standalone job. A request that
/// needs the job's plan is refused as NotReady until there is one.
AdminResult<command::ChangeJob> change_of(const api::ChangeRequest& request, const JobRecord& job, const LiveJob* live,
                                          const std::vector<api::NodeInfo>& nodes);

/// Adds an upgrade's effects on state to its step, and disables probation if a rollback is impossible. Returns an Error if the effects
/// forbid the upgrade.
Result<void> add_effects(PlanStep& step, const api::StateEffects& effects);

/// Returns an Error with a suggestion if the job has no operator of this name.
Result<void> check_operator(const std::string& name, const JobRecord& job, const LiveJob& live);

/// Returns the job's change history, newest first.
api::ChangeList change_list(const JobRecord& job);
/// Returns nothing if the change is not in the job's history.
std::optional<api::ChangeInfo> find_change(const JobRecord& job, std::uint64_t change);

}  // namespace weir
