#include <weir/node/program_sql.hpp>

#include <weir/graph/job_script.hpp>
#include <weir/node/run_checks.hpp>
#include <weir/node/script_edits.hpp>
#include <weir/shell/query_runner.hpp>

namespace weir::bridge {
namespace {

void check_script_edits(const Plan& plan, const RunOptions& options) {
  const StorageLocation stored = restored_location(plan.graph.name, options);
  if (stored.empty()) return;
  const std::string earlier = stored_script(stored);
  if (earlier == plan.graph.script->encoded()) return;
  check_rows_in_flight(stored, plan).or_throw();
  const StateNotes notes = notes_on_stored_state(stored, outline_after(plan, earlier), plan.options.drop_state);
  check_consent(notes, options.accepted).or_throw();
  for (const api::Note& note : notes) options.job.warn(note.text);
}

constexpr ProgramSql kProgramSql{check_script_edits, shell::start_run_queries};

}  // namespace
}  // namespace weir::bridge

const weir::ProgramSql* weir_program_sql() { return &weir::bridge::kProgramSql; }
