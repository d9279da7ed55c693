// The steps of a script in this process, one after the other. Each job runs as a job's program would, with the command line's options;
// where that says nothing, the script's SETs count.
//
// The last job keeps its checkpoints in the state directory itself and each earlier one in `job-N` below it, so --resume passes over
// those that have finished. Savepoints, --stats and --admin concern the last job alone, and with --from-savepoint only that one runs.
// --dashboard shows each job while it runs.
#pragma once

#include <optional>
#include <set>
#include <string>
#include <vector>

#include <weir/node/command_line.hpp>
#include <weir/shell/python_job.hpp>
#include <weir/sql/script.hpp>

namespace weir::shell {

class ScriptRun {
 public:
  /// Checks and plans everything, and changes nothing. Throws ScriptErrors and Failure.
  ScriptRun(const sql::Script& script, std::vector<std::string> words, const PythonJob& python);

  /// How the script differs from the one that stored the state of its last job. Throws as run() does.
  std::vector<std::string> state_changes() const;

  /// Returns the exit status. Throws ScriptRefused for state that wants --accept, and Failure when state or output cannot be used.
  int run() &&;

 private:
  struct Job {
    Plan plan;
    RunOptions options;
    bool own_directory = false;  // the script named the state directory, not the command line
  };

  /// Nothing if help was asked for.
  std::optional<CommandLine> parse(const std::vector<std::string>& more);
  bool keeps_temporary_checkpoints(const sql::ScriptSettings& settings) const;
  std::vector<std::string> options_of_settings(const sql::ScriptSettings& settings) const;
  void prepare_jobs(const std::string& name);
  /// Where the job's state is restored from; empty if it starts without any.
  static std::filesystem::path stored_state_of(const Job& job);
  /// The names of stored joins, if a job lacks one of them; otherwise empty.
  std::set<std::string> stored_joins_if_edited() const;
  static std::vector<std::string> state_changes(const Job& job);
  void begin_anew_where_due();
  void explain() const;

  std::string python_file_;  // empty for a script in SQL
  std::vector<std::string> words_;
  std::map<std::string, std::string> given_;  // the same as names and values
  std::vector<std::string> accepted_;
  Options described_;
  std::string help_;
  bool explains_ = false;
  std::string directory_name_;  // below the script's directory for checkpoints
  sql::PlannedScript planned_;
  std::vector<Job> jobs_;
};

}  // namespace weir::shell
