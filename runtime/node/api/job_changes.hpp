// What people may ask to change about a running job: a request is checked against the job as it is planned and becomes a command for the
// log, or one line that says what would do. Pure functions of the cluster's state.
#pragma once

#include <weir/actors/admin_service.hpp>
#include <weir/actors/cluster_control.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

/// The command, if the job can be changed so. `live` is null when the job does not run; a job in one process has no nodes.
/// A request that needs the job's plan is refused as NotReady while there is none.
AdminResult<command::ChangeJob> change_of(const api::ChangeRequest& request, const JobRecord& job, const LiveJob* live,
                                          const std::vector<api::NodeInfo>& nodes);

/// Adds to an upgrade's step what it does to state, and says whether it is on probation: not where there is no way back. An Error when the
/// effects refuse it.
Result<void> add_effects(PlanStep& step, const api::StateEffects& effects);

/// An Error, with what may have been meant, when the job has no operator of this name.
Result<void> check_operator(const std::string& name, const JobRecord& job, const LiveJob& live);

/// All changes of a job that are remembered, newest first.
api::ChangeList change_list(const JobRecord& job);
/// Empty when the job does not remember it.
std::optional<api::ChangeInfo> find_change(const JobRecord& job, std::uint64_t change);

}  // namespace weir
