// A job in this process with all that surrounds it: the checks before its start, the locks on its output, its state directory, its uploads
// and its final savepoint. Programs (embedded_run.hpp) and services (admin/admin.hpp) both run their jobs through it. It handles no signals
// and prints nothing: messages go to `warn` and `inform` of the job's options. A resource.
#pragma once

#include <weir/graph/run_cleanup.hpp>
#include <weir/node/embedded_run.hpp>
#include <weir/node/output_claims.hpp>
#include <weir/node/temporary_state_directory.hpp>

namespace weir {

class StandaloneRun {
 public:
  /// Throws Failure if the state, the output or the savepoint directory cannot be used.
  StandaloneRun(Plan plan, RunOptions options);
  ~StandaloneRun();
  StandaloneRun(const StandaloneRun&) = delete;
  StandaloneRun& operator=(const StandaloneRun&) = delete;

  /// Null if a program's job had already finished.
  EmbeddedJob* job() const { return job_.get(); }
  /// Null unless the program has SQL and a port.
  QueryService* queries() const { return queries_.get(); }
  const RunOptions& options() const { return options_; }

  /// Call it once, with the outcome of the job. Waits for the last upload, whose failure replaces the outcome, and writes the final
  /// savepoint. Throws Failure if it cannot.
  JobOutcome finish(JobOutcome outcome);

 private:
  /// Returns null if the job has finished before.
  std::unique_ptr<CheckpointStore> open_store(const Plan& plan);
  void open_disk();
  JobOutcome finish_uploads(JobOutcome outcome) const;

  RunOptions options_;
  std::optional<TemporaryStateDirectory> temporary_;
  std::optional<TemporaryRun> cleanup_;
  std::optional<OutputClaims> claims_;
  std::unique_ptr<EmbeddedJob> job_;
  std::shared_ptr<QueryService> queries_;  // not shared; its type is incomplete here
  bool has_finished_ = false;
};

/// The identity of a job that is written in C++.
JobIdentity identity_of_program(const JobGraph& graph, const std::map<std::string, std::string>& job_options);

}  // namespace weir
