// Completes checkpoints in an object store (remote_checkpoint.hpp), and deletes the objects that they no longer need.
//
//   RemoteWriter writer(folder, {.holder = cluster_id, .term = term});
//   writer.reuse(...);
//   for each checkpoint:  plan -> upload_chunks, on any nodes -> add -> commit -> collect_garbage
//
// Fencing. A new writer first creates its claim and then reads the newest index. A writer first writes an index and then checks that its
// claim is still the highest. So the new writer sees every checkpoint whose commit() has returned, and its predecessor deletes nothing that
// this checkpoint needs. The new writer copies the index into its own epoch, so a late index of the predecessor is never the newest.
//
// After a Failure, call plan() again, with the same or a newer checkpoint; packs that were added are not uploaded twice. The constructor,
// newest(), commit(), recommit(), clear() and collect_garbage() block. One thread at a time.
#pragma once

#include <weir/state/listed_upload.hpp>
#include <weir/state/remote_checkpoint.hpp>

namespace weir {

/// Another writer has claimed the folder.
class WriterFenced : public PermanentFailure {
 public:
  using PermanentFailure::PermanentFailure;
};

struct RemoteWriterOptions {
  enum class Claim : std::uint8_t {
    Continue,   // WriterFenced if the folder has another holder, or this holder with a higher term
    TakeOver,   // from any other holder, for a restore
    StartOver,  // likewise, and discards the folder's checkpoints without reading them
  };

  std::string holder;      // identifies the cluster or the process; appears in messages
  std::uint64_t term = 0;  // orders the writers of one holder
  Claim claim = Claim::Continue;
  std::size_t retained = 2;   // complete checkpoints to keep
  std::int64_t clock_ms = 0;  // the holder's wall clock; see claimed_ms()
};

class RemoteWriter {
 public:
  /// Claims the folder, which must outlive the writer.
  RemoteWriter(RemoteFolder& folder, RemoteWriterOptions options);
  ~RemoteWriter();
  RemoteWriter(const RemoteWriter&) = delete;
  RemoteWriter& operator=(const RemoteWriter&) = delete;

  /// The time of the claim. It is later than that of all earlier claims on the folder, whatever the clocks say.
  std::int64_t claimed_ms() const;

  /// The first call for a checkpoint downloads its whole index. The result is valid until the next commit.
  const std::optional<RemoteCheckpoint>& newest() const;
  /// The same without parts and chunks, which needs no request.
  std::optional<RemoteCheckpoint> newest_head() const;
  /// Empty unless the chunk is uploaded and can be reused.
  std::optional<PackRange> locate(const ChunkId& id) const;

  /// Chunk ids repeat when a job goes back to an older checkpoint, so a new writer reuses no uploaded chunk. This selects the chunks of
  /// newest() that are the same in the job's current history, and forgets all others. Call it again whenever the job goes back.
  void reuse(const std::function<bool(const ChunkId& id, std::uint64_t checksum)>& is_same);

  /// The chunks to upload: the new ones, and those in packs that are more than half garbage.
  UploadPlan plan(const Manifest& manifest);
  /// The same for a manifest with part lists, of which it reads only the new ones. commit() must get this manifest too. The index names
  /// the members in place of each list, and has the lists themselves as the parts of an additional operator without a name.
  ListedUploadPlan plan(const Manifest& manifest, const ReadPartLists& read);
  /// Ignores packs that were planned before the last commit() or reuse().
  void add(const PackedChunks& uploaded);
  /// When this returns, the checkpoint is durable and every later writer sees it. Throws WriterFenced, and Failure if a chunk is missing.
  void commit(const Manifest& manifest, CheckpointAttachments attachments = {});
  /// Whether this is the newest checkpoint, no other upload has begun since, and none of its packs is known to be lost.
  bool can_recommit(std::uint64_t checkpoint) const;
  /// Commits the newest checkpoint again with other attachments, without its manifest or lists. Requires can_recommit().
  void recommit(CheckpointAttachments attachments);
  /// Discards all checkpoints atomically. collect_garbage() then deletes their objects.
  void clear();

  /// Deletes what the retained checkpoints do not need. The first call and some later ones list the folder, to delete the leftovers of
  /// failed uploads too. Returns the number of packs that somebody else has deleted; the next plan() includes their chunks.
  /// Indexes and packs stay until they have been unneeded for `delay`; see deletion_delay.hpp.
  std::size_t collect_garbage(std::chrono::milliseconds delay = {});

 private:
  struct State;
  std::unique_ptr<State> state_;
};

}  // namespace weir
