// Savepoints are read and written in the same way whether they are in a local directory or at a URL. All calls block.
#pragma once

#include <weir/state/remote_checkpoint.hpp>

namespace weir {

/// Reads a savepoint, or the checkpoints of a job that is not running. A URL may also name one index: s3://bucket/job/index/NAME. Only the
/// chunks that are asked for are downloaded. One thread at a time.
class SavepointReader {
 public:
  /// Throws Failure if there is no savepoint.
  explicit SavepointReader(const StorageLocation& location);

  const std::string& place() const { return place_; }
  const std::string& job() const { return local_ ? local_->job() : remote_.manifest.job; }
  /// Null for a URL.
  const CheckpointStore* local_store() const { return local_.get(); }

  /// These three work as in CheckpointStore.
  Result<Restorable> newest(const CheckpointStore::Take& take) const;
  Result<void> check(const Manifest& manifest) const;
  Result<std::vector<std::byte>> read(const ChunkId& id) const;

  /// Downloads the chunks of a piece in parallel, and keeps them for read() until the next call.
  Result<void> prefetch(const Manifest& piece) const;

 private:
  std::string place_;
  std::unique_ptr<CheckpointStore> local_;
  std::unique_ptr<RemoteFolder> folder_;
  RemoteCheckpoint remote_;
  mutable ChunkContents prefetched_;
};

/// The savepoint appears complete or not at all. At a URL, it is not an error if this very savepoint is there already.
Result<void> store_savepoint(const CheckpointStore& store, const Manifest& manifest, const StorageLocation& location);

/// Checks that a URL holds no savepoint yet and can be written.
Result<void> check_savepoint_url(const StorageLocation& location);

}  // namespace weir
