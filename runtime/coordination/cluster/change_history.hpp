// Applies change commands to a job's record: its pending changes, its ended changes and its plan. A cluster applies them from its log and a
// standalone job applies them directly, so a change means the same in both.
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

/// Assigns the change an id. A change that the running attempt can apply is done at once; any other is queued after the pending ones.
Result<Applied> add_change(JobRecord& job, const command::ChangeJob& change);
Result<Applied> enter_stage(JobRecord& job, const command::EnterStage& enter);
Result<Applied> undo_change(JobRecord& job, const command::EndChange& end);

/// Ends the current change without altering the plan. `ended` holds the outcome; its other fields are filled in here.
void end_first_change(JobRecord& job, EndedChange ended);
/// Ends the current change successfully: its plan becomes the job's plan, and an upgrade starts its probation.
void finish_first_change(JobRecord& job, EndedChange ended);

/// Rolls back a job that has failed on probation: ends its pending changes, and adds a change that restores the old code.
void take_back_upgrade(JobRecord& job, const std::string& failure, std::int64_t now_ms);

}  // namespace weir
