// Before an edited script resumes from old state, the user is told what happens to each state. Changes that give results which neither
// script would produce need consent: --drop-state for state that is lost, and --accept for state that continues with another meaning.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include <weir/dataflow/state_effects.hpp>
#include <weir/graph/plan.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::shell {

/// Returns a note for each state that this plan cannot simply continue, judging by the newest checkpoint in a state directory or savepoint.
/// Returns none if there is no checkpoint. Throws Failure if the directory cannot be read, and ScriptRefused if rows in flight do not fit
/// the plan.
StateNotes changes_of_stored_state(const StorageLocation& directory, const Plan& plan);

/// Throws ScriptRefused, listing all notes, if one of them is a refusal or needs an --accept that is not in `accepted`.
void require_accepted(const StateNotes& notes, const std::vector<std::string>& accepted);

/// The same, and prints the notes on standard error.
void report_state_changes(const StateNotes& notes, const std::vector<std::string>& accepted);

}  // namespace weir::shell
