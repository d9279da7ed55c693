#include <weir/shell/state_changes.hpp>

#include <iostream>

#include <weir/cli/printable.hpp>
#include <weir/cli/script_support.hpp>
#include <weir/graph/trial_sinks.hpp>
#include <weir/node/script_edits.hpp>

namespace weir::shell {

std::vector<std::string> changes_of_stored_state(const StorageLocation& directory, const Plan& plan) {
  for (const std::string& name : stored_operators(directory)) refuse_state_of_trial(name, plan.graph);
  if (const auto fit = check_rows_in_flight(directory, plan); !fit) throw cli::ScriptRefused("weir: error: " + fit.error().message);
  return notes_on_stored_state(directory, outline_of(plan), plan.options.drop_state);
}

void require_accepted(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  if (check_accepted(notes, accepted)) return;
  std::string text = "weir: error: nothing was changed, because the edited script is not compatible with the stored state:";
  for (const std::string& note : notes) text += "\n  " + cli::printable(note);
  throw cli::ScriptRefused(text);
}

void report_state_changes(const std::vector<std::string>& notes, const std::vector<std::string>& accepted) {
  require_accepted(notes, accepted);
  if (notes.empty()) return;
  std::cerr << "The script differs from the one that stored the state; all state that is not listed here is kept:\n";
  for (const std::string& note : notes) std::cerr << "  " << cli::printable(note) << '\n';
}

}  // namespace weir::shell
