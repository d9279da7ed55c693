// How the commands about a change alter its job's record: the pending changes, the ended ones, and the plan. A cluster applies these
// rules from its log, and a job in one process applies them directly, so a change means the same in both.
//
// Pure functions. A command that is refused leaves the record as it was.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include <weir/coordination/cluster_state.hpp>

namespace weir {

/// The number of the remembered change whose request had this token. An empty token matches none.
std::optional<std::uint64_t> change_with_token(const JobRecord& job, const std::string& token);

/// Numbers the change. One that a running attempt takes in is done at once; any other waits behind those that are pending.
Result<Applied> add_change(JobRecord& job, const command::ChangeJob& change);
Result<Applied> enter_stage(JobRecord& job, const command::EnterStage& enter);
Result<Applied> undo_change(JobRecord& job, const command::EndChange& end);

/// Ends the change that is under way and leaves the plan alone. `ended` has the outcome; the rest is filled in.
void end_first_change(JobRecord& job, EndedChange ended);
/// The same for a change that is done: its plan becomes the job's, and the probation of an upgrade begins.
void finish_first_change(JobRecord& job, EndedChange ended);

/// Of a job that has failed on probation: ends its pending changes, and adds the one that leads back to the old code.
void take_back_upgrade(JobRecord& job, const std::string& failure, std::int64_t now_ms);

}  // namespace weir
