// Before an edited script resumes from old state, the user is told what happens to each state. Changes that give results which neither
// script would produce need consent: --drop-state for state that is lost, and --accept for state that continues with a different signature.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <weir/graph/plan.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::shell {

/// Returns a line for each state that this plan cannot simply continue, judging by the newest checkpoint in a state directory or savepoint.
/// Returns none if there is no checkpoint. Throws Failure if the directory cannot be read, and ScriptRefused if rows in flight do not fit
/// the plan.
std::vector<std::string> changes_of_stored_state(const StorageLocation& directory, const Plan& plan);

/// Throws ScriptRefused, listing all notes, if one of them is a refusal or needs an --accept that is not in `accepted`.
void require_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted);

/// The same, and prints the notes on standard error.
void report_state_changes(const std::vector<std::string>& notes, const std::vector<std::string>& accepted);

}  // namespace weir::shell
