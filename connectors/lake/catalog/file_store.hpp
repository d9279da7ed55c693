// The operations that tables need of one file system or bucket. Names are those of the store, and a folder's name ends in a slash. Calls
// block, and throw as those of an ObjectStore do. One thread at a time.
#pragma once

#include <weir/objects/folder_listing.hpp>
#include <weir/objects/object_store.hpp>

namespace weir::lake {

class FileStore : public WholeObjects, public FolderListing {
 public:
  virtual std::optional<std::uint64_t> size(const std::string& name) = 0;
  virtual std::optional<std::string> read(const std::string& name, std::uint64_t offset, std::uint64_t bytes) = 0;
  virtual void remove_folder(const std::string& folder) = 0;
};

std::unique_ptr<FileStore> local_file_store();
/// Sends nothing yet. The signal must outlive the store.
std::unique_ptr<FileStore> remote_file_store(const ObjectServer& server, const StopSignal& stop);

}  // namespace weir::lake
