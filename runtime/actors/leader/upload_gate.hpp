// Makes a job wait for its uploads (actors/backup). Sources always do, before they acknowledge input. With PublishAfter::Upload, the upload
// is also the last step of a checkpoint's commit, and no attempt restores a checkpoint before it is uploaded, because sinks publish when they
// open. Part of a JobRun.
#pragma once

#include <deque>
#include <functional>

#include <weir/actors/job_run_context.hpp>

namespace weir {

class UploadGate {
 public:
  explicit UploadGate(JobRunContext& job) : job_(job) {}

  /// Call it after each event.
  void pursue();
  /// Calls `then` once sinks may publish the checkpoint, which may be at once. Calls keep their order.
  void when_publishable(CheckpointId checkpoint, std::function<void()> then);
  bool is_publishable(CheckpointId checkpoint) const;
  /// Tells the workers which checkpoint is uploaded, if that is news to them. Call it before they hear of a complete one.
  void tell_workers();
  /// Whether the job's end may be logged: the backup knows enough not to run the job again, or it is unavailable.
  bool allows_end(const JobOutcome& outcome);
  /// The number of complete checkpoints that the nodes must retain for the running upload.
  std::uint32_t retained() const;

 private:
  std::optional<UploadProgress> progress() const { return job_.environment.upload_progress(job_.id); }

  JobRunContext& job_;
  std::deque<std::pair<CheckpointId, std::function<void()>>> waiting_;
  std::optional<std::pair<std::uint64_t, CheckpointId>> told_;  // the attempt, and the checkpoint
  std::optional<ProcessingTime> ending_since_;
};

}  // namespace weir
