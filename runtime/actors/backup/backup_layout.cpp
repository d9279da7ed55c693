#include <weir/actors/backup_layout.hpp>

#include <weir/actors/job_storage.hpp>
#include <weir/base/bytes.hpp>
#include <weir/base/parse_whole.hpp>
#include <weir/graph/catalog_links.hpp>
#include <weir/wire/cluster_state_codec.hpp>

namespace weir::backup {
namespace {

const std::string& attachment(const RemoteCheckpoint& checkpoint, const std::string& name) {
  const auto found = checkpoint.attachments.find(name);
  if (found == checkpoint.attachments.end()) throw PermanentFailure("a checkpoint in the backup was not written by a cluster");
  return found->second;
}

std::string sealed_state(ClusterState::Content content, const BackupCipher& cipher) {
  return cipher.seal(as_text(wire::encode(ClusterState::of(std::move(content)).or_throw())));
}

ClusterState::Content opened_state(const std::string& sealed, const BackupCipher& cipher) {
  return wire::decode_cluster_state(as_span(cipher.open(sealed))).or_throw().content();
}

/// Keeps the kinds that are known to be harmless, so that a new kind is not uploaded by accident.
StoredEntries without_secrets(const StoredEntries& entries) {
  StoredEntries kept{entries.revision};
  for (const char* kind : {kCatalogEntries, kClusterEntries}) kept.kinds[kind] = entries.of_kind(kind);
  for (auto& [job, storage] : job_storages(entries)) {
    for (StorageSettings* settings : {&storage.settings, &storage.declared.settings})
      std::erase_if(*settings, [](const auto& setting) { return is_credential(setting.first); });
    kept.kinds[kStorageEntries][std::to_string(job)] = {wire::encode(storage), entries.revision};
  }
  return kept;
}

}  // namespace

StorageLocation job_folder(const StorageLocation& directory, const std::string& backup, JobId job) {
  return directory / ("jobs/" + backup + "/" + std::to_string(job));
}

CheckpointAttachments attachments_of(ClusterRecord record, const BackupCipher& cipher) {
  if (!cipher.encrypts()) record.content.entries = without_secrets(record.content.entries);
  return {{"cluster", record.cluster},
          {"directory", record.directory},
          {"written", std::to_string(record.written_ms)},
          {"state", sealed_state(std::move(record.content), cipher)}};
}

ClusterRecord attached_record(const RemoteCheckpoint& checkpoint, const BackupCipher& cipher) {
  return {attachment(checkpoint, "cluster"), attachment(checkpoint, "directory"),
          parse_whole<std::int64_t>(attachment(checkpoint, "written")).value_or(0), opened_state(attachment(checkpoint, "state"), cipher)};
}

CheckpointAttachments attachments_of(JobRecord job, const BackupCipher& cipher) {
  job.manifests.resize(1);
  job.live_savepoint.reset();
  const JobId id = job.id;
  return {{"job", sealed_state({id + 1, {{id, std::move(job)}}, {}}, cipher)}};
}

JobRecord attached_job(const RemoteCheckpoint& checkpoint, const BackupCipher& cipher) {
  ClusterState::Content content = opened_state(attachment(checkpoint, "job"), cipher);
  if (content.jobs.size() != 1) throw PermanentFailure("a checkpoint in the backup has no job definition");
  return std::move(content.jobs.begin()->second);
}

std::set<std::string> code_of(const JobRecord& job) {
  std::set<std::string> code{job.plan.bundle};
  if (job.probation) code.insert(job.probation->back.bundle);
  for (const PendingChange& change : job.pending) code.insert(change.step.bundle);
  code.erase("");
  return code;
}

std::string final_mark(const JobRecord& job, const BackupCipher& cipher) {
  return std::to_string(job.attempt) + "/" + std::to_string(job.newest_checkpoint()) + cipher.fingerprint();
}

}  // namespace weir::backup
