// Decides where a job's checkpoints go. The decision is a stored entry, so that every node and every later leader knows it. Pure.
#pragma once

#include <map>
#include <optional>
#include <string>

#include <weir/coordination/cluster_state.hpp>
#include <weir/state/storage_location.hpp>
#include <weir/wire/backup_messages.hpp>

namespace weir::backup {

/// The kind of the entries that hold a wire::JobStorage, under the job's id.
inline constexpr const char* kStorageEntries = "storage";

using JobStorages = std::map<JobId, wire::JobStorage>;

JobStorages job_storages(const StoredEntries& entries);
std::optional<wire::JobStorage> storage_of(const StoredEntries& entries, JobId job);
/// Erases the entry if there is no storage.
EntryChange storage_change(JobId job, const std::optional<wire::JobStorage>& storage);
/// Empty until the cluster has begun or restored a backup.
std::string backup_id(const StoredEntries& entries);
/// The time of the cluster's last restore in milliseconds, or 0. Each restore raises it, whatever the clocks say.
std::int64_t restore_epoch(const StoredEntries& entries);
EntryChange next_restore_epoch(const StoredEntries& restored, std::int64_t now_ms);

/// Returns the entry that the job should have, given what its code declares and the node's directory.
std::optional<wire::JobStorage> choose_storage(const JobRecord& job, std::optional<wire::JobStorage> current,
                                               wire::StorageDeclared declared, const std::string& node_directory);
/// The node's own settings are the defaults of its process (state/remote_folder.hpp).
inline StorageLocation directory_of(const wire::JobStorage& storage) { return {storage.directory, storage.settings}; }

/// A job without storage is listed only if the catalog may depend on it.
bool is_in_backup(const JobRecord& job, const JobStorages& storages);

std::string without_final_slashes(std::string url);
bool is_credential(std::string_view setting);

}  // namespace weir::backup
