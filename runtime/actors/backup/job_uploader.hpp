// Uploads the checkpoints of one job. The nodes upload the parts that they hold, and the leader writes only the index:
//
//   upload := ReadLists*  Pin  Upload*  commit  collect garbage
//
// The public functions are for the coordinator's thread, which starts one operation at a time.
#pragma once

#include <atomic>

#include <weir/actors/store_calls.hpp>

namespace weir::backup {

class JobUploader {
 public:
  /// Receives the uploaded checkpoint, or 0 after remove().
  using Done = std::function<void(const StorageResult<CheckpointId>&)>;

  JobUploader(const BackupContext& context, JobId job, StorageLocation folder);
  ~JobUploader() { calls_.set_nodes({}); }
  JobUploader(const JobUploader&) = delete;
  JobUploader& operator=(const JobUploader&) = delete;

  const StorageLocation& location() const { return location_; }
  StoreCalls& calls() { return calls_; }
  /// The checkpoint that the nodes must retain because they have not pinned its parts yet, or 0.
  CheckpointId unpinned() const { return unpinned_; }
  /// Returns the bytes that were uploaded since the last call.
  std::uint64_t take_bytes() { return bytes_.exchange(0); }

  /// Uploads the job's newest checkpoint, with the job's record.
  void upload(const JobRecord& job, const Done& done);
  /// Deletes the folder.
  void remove(const Done& done);
  /// Returns the record that is attached to the newest uploaded checkpoint.
  void read_job(const std::function<void(const StorageResult<JobRecord>&)>& done);

 private:
  /// The chunks to upload of one reference in the logged manifest: a part, or a part list and its members, which have the same holders.
  struct Group {
    ChunkId reference;
    std::map<ChunkId, std::uint64_t> sizes = {};
    std::vector<ClusterNodeId> holders = {};

    ClusterNodeId uploader() const { return holders[reference.task % holders.size()]; }
  };

  RemoteWriter& writer();
  void write(const JobRecord& job);
  ChunkContents read_lists(const WantedLists& lists);
  StoreCalls::Replies ask_all(wire::UploadStep step, const std::vector<ChunkId>& chunks);
  StoreCalls::Replies ask(StoreCalls::Requests requests);
  void pin(std::span<Group> groups);
  void upload_parts(ListedUploadPlan plan);
  std::vector<Group> upload_batches(std::vector<Group> batches, const std::string& prefix);
  [[noreturn]] void fail_for_missing(const ChunkId& chunk) const;

  const BackupContext& context_;
  const StorageLocation location_;
  StoreCalls calls_;
  std::atomic<CheckpointId> unpinned_ = 0;
  std::atomic<std::uint64_t> bytes_ = 0;
  // These belong to the storage thread.
  FolderPtr folder_;
  std::optional<RemoteWriter> writer_;
  Cleanup cleanup_;
  std::map<ChunkId, ClusterNodeId> list_holders_;  // by root, during an upload
  std::string node_error_;                         // why a node could not tell which parts it has
  StorageThread thread_;
};

}  // namespace weir::backup
