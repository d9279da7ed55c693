// What the parts of a leader's backup share. Storage threads may use `services`, `post` and the constant members; the rest belongs to the
// coordinator's thread.
#pragma once

#include <weir/actors/backup_layout.hpp>
#include <weir/actors/backup_options.hpp>
#include <weir/actors/job_leader.hpp>
#include <weir/actors/job_storage.hpp>
#include <weir/actors/storage_thread.hpp>
#include <weir/state/remote_writer.hpp>

namespace weir::backup {

struct BackupContext {
  LeaderSurroundings& leader;
  NodeServices& services;
  const Post post;
  const CheckpointStorage defaults;
  const BackupCipher cipher;
  const std::string cluster;
  const std::uint64_t term = 0;
  const Duration heartbeat{5000};
  const Duration deletion_delay{};
  JobStorages storages = {};  // as the log has them

  std::string id() const { return backup_id(leader.state().entries()); }
  RemoteWriterOptions writer(RemoteWriterOptions::Claim claim = RemoteWriterOptions::Claim::Continue) const {
    return {.holder = "cluster " + cluster, .term = term, .claim = claim};
  }
  /// The directory of the record that lists a job.
  const std::string& record_url(const wire::JobStorage& storage) const {
    return storage.has_record ? storage.directory : defaults.location.url;
  }
  /// Returns why the cluster cannot have a backup yet, or an empty string.
  std::string obstacle() const;
  /// The nodes that are up, with their names.
  std::map<ClusterNodeId, std::string> nodes() const;
};

/// An upload is durable without the deletions that follow it, so their failure is only logged, once until they succeed again.
class Cleanup {
 public:
  void run(NodeServices& services, const std::function<void()>& deletions);

 private:
  bool is_failing_ = false;
};

}  // namespace weir::backup
