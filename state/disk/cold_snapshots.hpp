// Writes incremental snapshots of a table on disk. A full snapshot would delay the sinks' commits for minutes, so each snapshot holds the
// changes plus the next key range of a sweep over all rows. When a sweep completes, older parts can be deleted (see part_chains.hpp).
//
//   snapshot := Continues [RoundBegins] changes swept* [RoundEnds] copy     if the log reaches back to a complete checkpoint
//             | RoundBegins all rows RoundEnds copy                         otherwise
//   copy     := a Union chunk that names a copy of the store, for local recovery
//
// Borrows the rows and the codec. Single-threaded.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include <weir/state/change_log.hpp>
#include <weir/state/store_copy.hpp>
#include <weir/state/swept_store.hpp>

namespace weir {

class ColdSnapshots {
 public:
  /// `copy` must be filled in except for its id.
  ColdSnapshots(SweptStore& rows, const PageCodec& codec, StoreFactory& disk, StoreCopy copy);

  /// Declares that the store matches the restored checkpoint. `copy` is the local copy that the store was opened from, if any.
  void continue_chain(std::optional<CopyId> copy);
  /// Declares that the log will hold all changes since this checkpoint, which was written while the table was still in memory.
  void continue_after(std::uint64_t checkpoint) { first_base_ = checkpoint; }
  /// Logs those changes while the store is still empty.
  void log_before_store(const StateChunk& chunk) { log_.add(chunk); }
  void break_chain();
  /// False if the next snapshot will be a full one, for which log() ignores its chunks.
  bool is_logging() const { return first_base_.has_value(); }
  /// Logs a chunk that was flushed while the job runs.
  void log(const StateChunk& chunk);

  /// Call order: begin at_barrier write_some* | discard. At at_barrier(), the store must hold the table's contents as of the barrier.
  void begin(const SnapshotTerms& terms);
  void at_barrier();
  bool write_some(const ChunkSink& sink);
  void discard() { snapshot_.reset(); }
  bool awaits_barrier() const { return snapshot_ && !snapshot_->is_cut; }
  /// True if rows change faster than this snapshot is written. Each later snapshot would then take longer, until none completes.
  bool is_behind() const;
  /// Waits briefly for the local copy, and returns true if it is complete. The store must not change until then.
  bool await_copy();

 private:
  /// The progress of the sweep at a checkpoint.
  struct SweepPosition {
    bool has_begun = false;
    std::string next = {};  // a key of the store
  };
  /// Kept for each checkpoint until a later one completes.
  struct CheckpointInfo {
    SweepPosition sweep;
    std::optional<CopyId> copy;
  };
  struct Snapshot {
    SnapshotTerms terms;
    bool continues = false;
    SweepPosition sweep = {};
    bool is_cut = false;
    bool is_announced = false;
    std::uint64_t sweep_bytes = 0;  // still to be written
    std::unique_ptr<StoreScan> scan = {};
    std::uint64_t written_bytes = 0;
    std::uint64_t later_bytes = 0;  // flushed since its barrier
  };

  void announce(const ChunkSink& sink);
  void sweep_some(const ChunkSink& sink);

  SweptStore& rows_;
  const PageCodec& codec_;
  ChangeLog log_;
  StoreCopy copy_;                               // the newest copy
  std::optional<std::uint64_t> copied_version_;  // the version of the store in that copy
  std::uint64_t copied_bytes_ = 0;               // the store's size at the last barrier
  bool copying_ = false;
  std::optional<std::uint64_t> first_base_;              // the oldest checkpoint that a delta can be based on; empty if there is none
  std::map<std::uint64_t, CheckpointInfo> checkpoints_;  // by checkpoint
  std::optional<Snapshot> snapshot_;
};

}  // namespace weir
