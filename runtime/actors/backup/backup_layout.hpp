// What a cluster keeps in a checkpoint directory. BACKUP is the id of the cluster that began the backup. A cluster that restores it continues
// under that id, and any other cluster has its own, so clusters can share a directory. Pure.
//
//   clusters/BACKUP/            the cluster's record: a folder of checkpoints (state/remote_checkpoint.hpp) that have only attachments
//   jobs/BACKUP/JOB/            a job's checkpoints, each with the job's record of that moment attached
//   code/BACKUP/SHA256[-KEY]    a bundle, or the code of a stored function
//   heartbeats/CLUSTER          the time until which that cluster counts as running, in decimal milliseconds
#pragma once

#include <map>
#include <set>
#include <string>

#include <weir/actors/backup_cipher.hpp>
#include <weir/coordination/cluster_state.hpp>
#include <weir/state/remote_checkpoint.hpp>
#include <weir/wire/backup_messages.hpp>

namespace weir::backup {

inline constexpr const char* kRecordsFolder = "clusters/";
inline std::string code_folder(const std::string& backup) { return "code/" + backup + "/"; }
inline std::string heartbeat_object(const std::string& cluster) { return "heartbeats/" + cluster; }
inline StorageLocation record_folder(const StorageLocation& directory, const std::string& backup) {
  return directory / (kRecordsFolder + backup);
}
StorageLocation job_folder(const StorageLocation& directory, const std::string& backup, JobId job);

/// All that a new cluster needs besides checkpoints and code.
struct ClusterRecord {
  std::string cluster;    // the id of the one that wrote it
  std::string directory;  // the URL that it was written to
  std::int64_t written_ms = 0;
  ClusterState::Content content;  // without nodes and manifests
};

/// Without a key, secrets, tokens and storage credentials are left out. The readers throw PermanentFailure.
CheckpointAttachments attachments_of(ClusterRecord record, const BackupCipher& cipher);
ClusterRecord attached_record(const RemoteCheckpoint& checkpoint, const BackupCipher& cipher);
CheckpointAttachments attachments_of(JobRecord job, const BackupCipher& cipher);
JobRecord attached_job(const RemoteCheckpoint& checkpoint, const BackupCipher& cipher);

/// The hashes of the bundles that a job runs, or may switch to.
std::set<std::string> code_of(const JobRecord& job);
/// The value of JobStorage::final once this job, which has ended, is uploaded.
std::string final_mark(const JobRecord& job, const BackupCipher& cipher);

}  // namespace weir::backup
