// Writes the cluster's record, its code and its heartbeat to one directory. The public functions are for the coordinator's thread, which
// starts one operation at a time.
#pragma once

#include <weir/actors/backup_context.hpp>
#include <weir/state/deletion_delay.hpp>

namespace weir::backup {

struct NeededCode {
  std::set<std::string> hashes = {};
  bool is_complete = true;  // no uploaded checkpoint needs any other code, so that can be deleted

  friend bool operator==(const NeededCode&, const NeededCode&) = default;
};

class RecordWriter {
 public:
  /// Receives the hashes of the needed code that is in the directory.
  using Done = std::function<void(const StorageResult<std::set<std::string>>&)>;

  RecordWriter(const BackupContext& context, StorageLocation directory);

  const StorageLocation& location() const { return location_; }
  void write(ClusterRecord record, NeededCode code, const Done& done);
  /// Renews the heartbeat, and uploads code that this node has received since the last call.
  void refresh(const Done& done);

 private:
  void beat();
  std::set<std::string> copy_code();
  std::string object_of(const std::string& hash) const { return code_folder(id_) + hash + context_.cipher.fingerprint(); }

  const BackupContext& context_;
  const StorageLocation location_;
  const std::string id_;
  // These belong to the storage thread.
  FolderPtr root_;
  FolderPtr folder_;
  std::optional<RemoteWriter> writer_;
  Cleanup cleanup_;
  DeletionDelay replaced_code_;
  std::set<std::string> needed_;   // hashes
  std::set<std::string> objects_;  // in the folder of the code
  StorageThread thread_;
};

/// Stores a bundle from the backup on this node. Returns false if the backup lacks it. Blocks.
bool download_code(const BackupContext& context, RemoteFolder& root, const std::string& backup, const std::string& hash);

}  // namespace weir::backup
