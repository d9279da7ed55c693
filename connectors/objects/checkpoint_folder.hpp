// Gives the runtime access to a store, for checkpoints and savepoints. An ObjectStore serves one thread, so the folder keeps a pool of
// them. It retries transient failures for a few seconds, and leaves longer outages to its caller.
#pragma once

#include <weir/connectors/secret.hpp>
#include <weir/objects/object_store.hpp>
#include <weir/state/remote_folder.hpp>

namespace weir {

/// The parts of a valid StorageLocation, which must outlive this.
class StorageAccess {
 public:
  explicit StorageAccess(const StorageLocation& location);

  /// The bucket, or the host with its port.
  const std::string& authority() const { return authority_; }
  /// Begins and ends with a slash.
  const std::string& path() const { return path_; }
  /// The setting, or else the environment variable, or else an empty string.
  std::string text(const std::string& key, const char* variable = nullptr) const;
  Secret secret(const std::string& key) const;

 private:
  const StorageSettings& settings_;
  std::string authority_;
  std::string path_;
};

/// The server's stores must implement WholeObjects and FolderListing. `prefix` is put before every name.
std::unique_ptr<RemoteFolder> open_checkpoint_folder(ObjectServer server, std::string prefix);

}  // namespace weir
