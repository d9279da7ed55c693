// The savepoints of a job on a cluster: one after which it runs on, and the one that it ends with. The leader's node writes them from
// all nodes' parts. The log says how far each is, so another attempt or another leader carries on. Part of a JobRun.
//
//   [TakeSavepoint logged]  checkpoint -> TaskPublished from each -> ExportSavepoint -> SavepointWritten  [SavepointTaken logged]
//
// The job publishes what a savepoint covers before that is written, so a job that starts from it has nothing to do in this job's output.
#pragma once

#include <weir/actors/job_run_context.hpp>

namespace weir {

class ClusterSavepoints {
 public:
  /// Gets the reason why a savepoint is not there; empty: it is.
  using Written = std::function<void(const std::string&)>;

  explicit ClusterSavepoints(JobRunContext& job) : job_(job) {}

  /// Does what is due for the savepoint after which the job runs on. To be called after each event.
  void pursue();
  /// Whether the checkpoint of that savepoint is complete, and its directory is still to come.
  bool is_to_be_written() const { return wanted() && wanted()->manifest; }
  bool newest_is_one() const { return !job_.record().manifests.empty() && job_.record().manifests.front().kind == ManifestKind::Savepoint; }
  /// Writes the savepoint that the job was to end with.
  void write_last(JobOutcome::State state, Written then);
  /// How many complete checkpoints nodes are to keep the parts of: also those since a savepoint that is still being written.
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
  bool waits_ = false;  // for the directory, the log, or the next try
  std::uint32_t failures_ = 0;
};

}  // namespace weir
