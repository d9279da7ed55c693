// An edited script may give rows that neither the old nor the new one would. The notes about an upgrade or a restore name such edits, in
// the words of dataflow/premises.hpp: some want to be accepted, and some are refused.
#pragma once

#include <filesystem>
#include <set>
#include <string>
#include <vector>

#include <weir/node/job_outline.hpp>

namespace weir {

/// The option by which a node tells a script the names of its stored joins, one per line. A join whose conditions an edit has reordered
/// keeps its state only if it is planned with these.
inline constexpr const char* kStoredJoinsOption = "stored-joins";

/// The operators of the newest checkpoint of a state directory or savepoint. Throws Failure when that cannot be read.
std::set<std::string> stored_operators(const std::filesystem::path& directory);
/// The names of joins among those of operators.
std::set<std::string> joins_among(std::set<std::string> operators);

/// Returns the quoted name of an operator or a state for a message. The stored names that SQL generates are reworded for reading, so
/// a message that asks for --accept or --drop-state must give the stored name as the argument.
std::string display_name(const std::string& stored);

/// What only scripts need beside the comparison of each operator: state that would lose rows which it never had, and state that
/// has only got another name.
std::vector<std::string> notes_on_edits(const JobOutline& before, const JobOutline& now);

/// What a job would do to the state in the newest checkpoint of a state directory or savepoint. Throws Failure when that cannot be read.
std::vector<std::string> notes_on_stored_state(const std::filesystem::path& directory, const JobOutline& now,
                                               const std::vector<std::string>& drop_state);

/// Rows in flight are matched to an edge by the names of their columns, and a column that they lack would be NULL. So an Error unless
/// those in the newest checkpoint have just the columns of their edges. Throws Failure when it cannot be read.
Result<void> check_rows_in_flight(const std::filesystem::path& directory, const Plan& plan);

/// An Error with those of the notes that are refused, or want a state accepted that is not.
Result<void> check_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted);

}  // namespace weir
