// Reads what a checkpoint says about the script that wrote it, and combines the comparison of two SQL plans with that of their state schemas.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <weir/node/job_outline.hpp>
#include <weir/state/storage_location.hpp>

namespace weir {

/// The option by which a node tells a script the names of its stored joins, one per line. A join whose conditions an edit has reordered
/// keeps its state only if it is planned with these.
inline constexpr const char* kStoredJoinsOption = "stored-joins";

/// The operators of the newest checkpoint of a state directory or savepoint. Throws Failure when that cannot be read.
std::set<std::string> stored_operators(const StorageLocation& directory);
/// The names of joins among those of operators.
std::set<std::string> joins_among(std::set<std::string> operators);

/// Returns the plan record (dataflow/plan_record.hpp) of the newest checkpoint of a state directory or savepoint. State without one was
/// built by the streaming operators, with its joins as written. Throws Failure if it cannot be read.
std::string stored_plan_record(const StorageLocation& directory);
/// The same for the state that a job declares.
std::string plan_record_of(const JobOutline& outline);

/// Returns the encoded script of the newest checkpoint, or an empty string if it has none. Throws Failure if it cannot be read.
std::string stored_script(const StorageLocation& directory);

/// Adds the notes that only scripts need to those about state schemas: the effects of the plan comparison, state that would receive
/// retractions of rows that it never saw, and renamed state.
StateNotes with_script_effects(StateNotes notes, const JobOutline& before, const JobOutline& now);

/// Returns a job's effects on the newest checkpoint of a state directory or savepoint. Throws Failure if that cannot be read.
StateNotes notes_on_stored_state(const StorageLocation& directory, const JobOutline& now, const std::vector<std::string>& drop_state);

/// In-flight rows are matched to an edge by column name, and a missing column would become NULL. This therefore returns an Error unless the
/// in-flight rows of the newest checkpoint have exactly the columns of their edges. Throws Failure if it cannot be read.
Result<void> check_rows_in_flight(const StorageLocation& directory, const Plan& plan);

}  // namespace weir
