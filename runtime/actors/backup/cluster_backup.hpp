// Keeps the backup of a cluster in object storage while this node leads; README.md describes it. It follows the replicated state, so it also
// covers jobs that have ended, and a new leader needs nothing from the old one. Part of the coordinator's actor, whose thread it uses.
#pragma once

#include <weir/actors/cluster_restore.hpp>
#include <weir/actors/job_backup.hpp>

namespace weir {

class ClusterBackup {
 public:
  struct Jobs {
    std::function<const LiveJob*(JobId)> live;
    std::function<void(JobId)> changed;  // its progress() may have
  };

  /// Call settle() after this and after each event.
  ClusterBackup(backup::BackupContext context, Jobs jobs);

  /// Call it before anything else reacts to the command.
  void on_applied(const ClusterCommand& command, const Applied& applied);
  /// Returns false if the packet is not for this class.
  bool on_packet(ClusterNodeId from, const message::Packet& packet);
  void on_members(const std::vector<MembershipEvent>& events);
  void settle();
  std::optional<ProcessingTime> next_event() const { return next_review_; }

  /// Absent if the job's checkpoints are not uploaded.
  std::optional<UploadProgress> progress(JobId job) const;
  /// Absent if the cluster has no backup.
  std::optional<bool> is_failing() const;
  backup::ClusterRestore& restore() { return restore_; }

 private:
  backup::JobBackup& job(JobId id);
  void follow_entries();
  void review();
  void log_storages();

  backup::BackupContext context_;
  const Jobs callbacks_;
  std::uint64_t revision_ = 0;  // of the entries that were last read
  std::set<std::string> catalog_code_;
  std::optional<ProcessingTime> next_review_ = ProcessingTime();  // of all jobs
  std::set<JobId> changed_;
  std::shared_ptr<bool> is_logging_ = std::make_shared<bool>();  // owned with the log's callback
  backup::ClusterRecords records_{context_, [this] { next_review_ = ProcessingTime(); }};
  std::map<JobId, backup::JobBackup> jobs_;
  backup::ClusterRestore restore_{context_};
};

}  // namespace weir
