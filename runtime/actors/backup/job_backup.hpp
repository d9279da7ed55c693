// Decides when one job is uploaded, falls back to its uploaded checkpoint if the nodes have lost the newest, and deletes its folder once the
// job is forgotten. Uploads skip to the newest checkpoint, so an outage builds up no backlog. Part of the ClusterBackup.
#pragma once

#include <weir/actors/cluster_records.hpp>
#include <weir/actors/job_uploader.hpp>
#include <weir/state/upload_schedule.hpp>

namespace weir::backup {

class JobBackup {
 public:
  /// `done` is called after each operation.
  JobBackup(const BackupContext& context, const ClusterRecords& records, JobId job, std::function<void()> done)
      : context_(context), records_(records), id_(job), done_(std::move(done)) {}

  void on_declared(std::uint64_t attempt, wire::StorageDeclared declared);
  /// Call it when the job's record has changed. The cluster's record has the change from `version` on.
  void on_changed(std::uint64_t version);
  /// Brings storage() and progress() up to date. `live` is null unless the job is active.
  void update(const LiveJob* live);
  /// Starts the operation that is due, if any.
  void pursue();

  /// The entry that the log should have.
  const std::optional<wire::JobStorage>& storage() const { return storage_; }
  bool is_logged() const { return storage_ == logged(); }
  std::optional<UploadProgress> progress() const;
  /// Adds the code that the job and its uploaded checkpoint need.
  void add_code(NeededCode& code) const;
  /// Null while the job has no thread.
  JobUploader* uploader() { return uploader_.get(); }

 private:
  static UploadSchedule first_schedule();
  const JobRecord* record() const { return context_.leader.state().job(id_); }
  std::optional<wire::JobStorage> logged() const;
  bool is_final() const;
  void choose(const JobRecord& job);
  JobUploader& begin_operation();
  void upload(const JobRecord& job);
  void remove(const ClusterRecords::Written& written);
  void finish(std::optional<StorageError> error, std::uint64_t bytes = 0);
  bool must_fall_back() const;
  void fall_back(CheckpointId lost);
  void log(NodeServices::Level level, const std::string& text) const;

  const BackupContext& context_;
  const ClusterRecords& records_;
  const JobId id_;
  const std::function<void()> done_;
  std::map<std::uint64_t, wire::StorageDeclared> declared_;  // by attempt
  std::optional<wire::JobStorage> storage_;
  StorageLocation folder_;
  UploadStatus status_;
  std::optional<CheckpointId> regular_;  // as in LiveJob
  UploadSchedule schedule_ = first_schedule();
  std::optional<StorageError> error_;
  std::optional<std::set<std::string>> code_;  // that the folder may need; absent until this leader has uploaded
  std::string final_;
  std::uint64_t version_ = 1;
  CheckpointId seen_ = 0;
  std::optional<ProcessingTime> forgotten_since_;
  bool is_running_ = false;
  bool is_removed_ = false;
  std::unique_ptr<JobUploader> uploader_;
};

}  // namespace weir::backup
