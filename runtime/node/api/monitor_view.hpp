// Pure functions that add health, rates and recent checkpoints to the API records of job_view.hpp. `watched` and `live` may be null.
#pragma once

#include <map>
#include <string>

#include <weir/actors/watched_job.hpp>
#include <weir/base/result.hpp>
#include <weir/node/api_types.hpp>

namespace weir {

api::HealthInfo health_of(const JobRecord& record, const WatchedJob* watched);
api::JobInfo with_health(api::JobInfo info, const JobRecord& record, const WatchedJob* watched);
api::TaskList with_flow(api::TaskList list, const WatchedJob* watched);
api::CheckpointList with_recent(api::CheckpointList list, const LiveJob* live, const WatchedJob* watched);

/// Converts the query parameters of a GET to the JSON object that is forwarded to the leader. Returns an Error unless each parameter occurs
/// once and is an integer.
Result<std::string> query_as_json(const std::multimap<std::string, std::string>& query);

}  // namespace weir
