#include <weir/shell/state_changes.hpp>

#include <algorithm>
#include <iostream>

#include <weir/base/error_details.hpp>
#include <weir/cli/printable.hpp>
#include <weir/cli/script_support.hpp>
#include <weir/graph/trial_sinks.hpp>
#include <weir/node/error_report.hpp>
#include <weir/node/script_edits.hpp>

namespace weir::shell {
namespace {

[[noreturn]] void refuse_stored_state(const std::string& reason) {
  throw cli::ScriptRefused("weir: error: " + reason, ErrorDetails{.code = kStateRefused, .subject = reason});
}

}  // namespace

StateNotes changes_of_stored_state(const StorageLocation& directory, const Plan& plan) {
  for (const std::string& name : stored_operators(directory)) refuse_state_of_trial(name, plan.graph);
  if (const auto fit = check_rows_in_flight(directory, plan); !fit) refuse_stored_state(fit.error().message);
  return notes_on_stored_state(directory, outline_of(plan), plan.options.drop_state);
}

void require_accepted(const StateNotes& notes, const std::vector<std::string>& accepted) {
  if (check_consent(notes, accepted)) return;
  std::string text = "nothing was changed, because the edited script is not compatible with the stored state:";
  for (const api::Note& note : notes) text += "\n  " + cli::printable(note.text);
  refuse_stored_state(text);
}

void report_state_changes(const StateNotes& notes, const std::vector<std::string>& accepted) {
  require_accepted(notes, accepted);
  if (notes.empty()) return;
  if (std::ranges::all_of(notes, [](const api::Note& note) { return note.is(note_code::kIncomplete); }))
    std::cerr << "The state is kept:\n";
  else std::cerr << "The script differs from the one that stored the state; all state that is not listed here is kept:\n";
  for (const api::Note& note : notes) std::cerr << "  " << cli::printable(note.text) << '\n';
}

}  // namespace weir::shell
