// Runs the steps of a script in this process, in order. Each job runs as a job program would. Command-line options override the script's
// SET statements.
//
// The last job stores its checkpoints in the state directory itself, and each earlier job in `job-N` below it, so that --resume skips the
// jobs that have finished. Savepoints, --stats and --admin apply only to the last job, and with --from-savepoint only that job runs.
// --dashboard shows each job while it runs.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/node/command_line.hpp>
#include <weir/shell/python_job.hpp>
#include <weir/shell/script_comparison.hpp>
#include <weir/sql/script.hpp>
#include <weir/state/storage_location.hpp>

namespace weir::shell {

class ScriptRun {
 public:
  /// Checks and plans the whole script without side effects. Throws ScriptErrors and Failure.
  ScriptRun(const sql::Script& script, std::vector<std::string> words, const PythonJob& python);

  /// Returns how the script differs from the one that stored the state of its last job. Throws as run() does.
  StateNotes state_changes() const;

  /// Returns the exit status. Throws ScriptRefused if state needs --accept, and Failure if state or output cannot be used.
  int run() &&;

 private:
  struct Job {
    Plan plan;
    RunOptions options;
  };

  /// Returns nullopt if --help was given.
  std::optional<CommandLine> parse(const std::vector<std::string>& more);
  /// Whether the command line has this option of the engine. A placeholder of the same name takes precedence.
  bool has_option(const std::string& name) const;
  bool has_own_directory() const { return !has_option("state-dir") && !has_option("checkpoint-dir"); }
  bool is_trial() const { return !rows_to_.empty(); }
  RunOptions run_options(const sql::ScriptSettings& settings);
  /// Moves all that a trial stores out of the directories of the real job.
  void isolate_trial(RunOptions& options) const;
  bool keeps_temporary_checkpoints(const sql::ScriptSettings& settings) const;
  std::vector<std::string> options_of_settings(const sql::ScriptSettings& settings) const;
  void prepare_jobs(const std::string& name);
  /// Returns the directory from which the job's state is restored, or an empty one if it starts without state.
  static StorageLocation stored_state_of(const Job& job);
  /// Returns the plan records of the stored jobs if a job is planned differently, and otherwise an empty map.
  std::map<std::size_t, std::string> stored_plans_if_different() const;
  /// Returns the names of the stored joins if a job lacks one of them, and otherwise an empty set.
  std::set<std::string> stored_joins_if_edited() const;
  /// Gives the graph of each job its effects on the stored state, and the script that its checkpoints store.
  void compare_with_stored(const CurrentScript& current);
  static StateNotes state_changes(const Job& job);
  /// Checks the jobs from `first_job` on, and only then deletes and stores what the start mode requires.
  void prepare_state(std::size_t first_job);
  /// Returns the catalog snapshot of the run that is resumed, or an empty string.
  std::string resumed_catalogs(const sql::ScriptSettings& settings, const std::string& name);
  bool continues_job(const sql::ScriptSettings& settings);
  void store_catalogs() const;
  void change_catalog(const sql::CatalogStep& change);
  void explain() const;

  std::string python_file_;  // empty for a script in SQL
  std::vector<std::string> words_;
  std::map<std::string, std::string> given_;  // words_ as option names and values
  std::vector<std::string> accepted_;
  Options described_;
  std::string help_;
  std::string rows_to_;
  bool explains_ = false;
  std::string directory_name_;  // the subdirectory of the script's checkpoint directory
  sql::PlannedScript planned_;
  std::vector<Job> jobs_;
};

}  // namespace weir::shell
