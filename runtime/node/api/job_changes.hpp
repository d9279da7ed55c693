// What people may ask to change about a running job: a request is checked against the job as it is planned and becomes a command for the
// log, or one line that says what would do. Pure functions of the cluster's state.
#pragma once

#include <weir/actors/cluster_control.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

/// The command, if the job can be changed so.
Result<command::ChangeJob> change_of(const api::ChangeRequest& request, const JobRecord& job, const ClusterControl& control);
/// The same for a job that has its process to itself.
Result<command::ChangeJob> change_of(const api::ChangeRequest& request, const JobRecord& job, const LiveJob& live);

/// An Error, with what may have been meant, when the job has no operator of this name.
Result<void> check_operator(const std::string& name, const JobRecord& job, const LiveJob& live);

/// All changes of a job that are remembered, newest first.
api::ChangeList change_list(const JobRecord& job, const LiveJob* live);

}  // namespace weir
