// Takes the savepoints of a job on a cluster, both while it runs and when it stops. The leader's node assembles a savepoint from the parts
// on all nodes. The log records the progress, so another attempt or another leader can continue. Part of a JobRun.
//
//   [TakeSavepoint logged]  checkpoint -> TaskPublished from each -> ExportSavepoint -> SavepointWritten  [SavepointTaken logged]
//
// The job commits all output that a savepoint covers before it is written, so a job that starts from it never touches this job's output.
#pragma once

#include <weir/actors/job_run_context.hpp>

namespace weir {

class ClusterSavepoints {
 public:
  /// Receives the error message, which is empty on success.
  using Written = std::function<void(const std::string&)>;

  explicit ClusterSavepoints(JobRunContext& job) : job_(job) {}

  /// Advances the savepoint that was requested of the running job. Call it after each event.
  void pursue();
  /// True if that savepoint's checkpoint is complete, but its directory has not been written yet.
  bool is_to_be_written() const { return wanted() && wanted()->manifest; }
  bool newest_is_one() const { return !job_.record().manifests.empty() && job_.record().manifests.front().kind == ManifestKind::Savepoint; }
  /// Writes the final savepoint of a job that stops.
  void write_last(JobOutcome::State state, Written then);
  /// Returns how many complete checkpoints the nodes must retain, including all since a savepoint that is still being written.
  std::uint32_t retained() const;

  void observe(const JobEffect& effect);
  void on_written(const wire::SavepointWritten& written);

 private:
  const std::optional<LiveSavepoint>& wanted() const { return job_.record().live_savepoint; }
  void write(const Manifest& manifest, const std::string& directory, Written then);
  void failed(const std::string& why);
  void log_outcome(const std::string& error);
  void try_later();

  JobRunContext& job_;
  CheckpointId taking_ = 0;   // the last checkpoint that was triggered for the savepoint
  CheckpointId writing_ = 0;  // the checkpoint that this node writes
  Written written_;
  bool waits_ = false;  // waiting for the export, the log or a retry
  std::uint32_t failures_ = 0;
};

}  // namespace weir
