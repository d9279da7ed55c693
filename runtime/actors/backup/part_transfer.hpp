// Moves parts between one node's store and the job's folder in object storage. Part of the store's actor, whose thread it uses.
#pragma once

#include <optional>
#include <set>

#include <weir/actors/part_store.hpp>
#include <weir/actors/storage_thread.hpp>
#include <weir/state/newest_index.hpp>
#include <weir/wire/backup_messages.hpp>

namespace weir::backup {

class PartTransfer {
 public:
  using Parts = std::vector<wire::PartBytes>;

  struct Options {
    std::shared_ptr<JobPartStore> store;  // owned with the actor; used on the disk's thread
    SerialThread* disk = nullptr;
    std::function<StorageLocation()> folder;  // empty if the job has none
    Post post;                                // must drop its work once this object is gone
  };

  explicit PartTransfer(Options options) : options_(std::move(options)) {}

  void answer(const wire::UploadRequest& request, const std::function<void(const wire::UploadReply&)>& reply);

  bool has_folder() const { return !options_.folder().empty(); }
  /// Reads those of the parts that the newest uploaded checkpoint has.
  void download(const std::set<wire::PartName>& names, const std::function<void(const StorageResult<Parts>&)>& then);
  /// Frees the thread and the index, unless they are in use.
  void close();

 private:
  template <class T>
  void run(std::function<T()> work, std::function<void(const StorageResult<T>&)> then);
  std::string upload(const std::string& prefix, const JobPartStore::Leases& parts);
  Parts read(const std::set<wire::PartName>& names);

  const Options options_;
  std::size_t running_ = 0;
  // These three belong to the storage thread.
  StorageLocation location_;
  FolderPtr folder_;
  NewestChunks index_;
  std::unique_ptr<StorageThread> thread_;
};

}  // namespace weir::backup
