// Before an edited script goes on from old state, its user is told what becomes of each state, and must agree to what makes results
// that neither script would give: by --drop-state to a loss, by --accept to state that goes on under other premises.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <weir/graph/plan.hpp>

namespace weir::shell {

/// A line for each state that this plan would not simply go on with, from the newest checkpoint in a state directory or a savepoint.
/// None if there is no checkpoint. Throws Failure if the directory cannot be read,
/// and ScriptRefused if rows in flight do not fit the plan.
std::vector<std::string> changes_of_stored_state(const std::filesystem::path& directory, const Plan& plan);

/// Throws ScriptRefused with all the notes if one of them is a refusal, or wants an --accept that is not among `accepted`.
void require_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted);

/// The same, and prints the notes on standard error.
void tell_state_changes(const std::vector<std::string>& notes, const std::vector<std::string>& accepted);

}  // namespace weir::shell
