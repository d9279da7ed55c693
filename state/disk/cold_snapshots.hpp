// The snapshots of a table on disk. Writing one whole would keep sinks from publishing for minutes. So each has what has changed, and the next
// stretch of all rows: the sweep. Once the sweep has gone round, what lies before the round is no longer needed (part_chains.hpp).
//
//   snapshot := Continues [RoundBegins] changes swept* [RoundEnds] copy     on a complete checkpoint that has the table as the log began
//             | RoundBegins all rows RoundEnds copy                         otherwise
//   copy     := a Union chunk that names a copy of the store, from which a task on this machine may go on
//
// Borrows the pages and the codec. One thread.
#pragma once

#include <map>
#include <memory>
#include <optional>

#include <weir/state/change_log.hpp>
#include <weir/state/cold_pages.hpp>
#include <weir/state/store_copy.hpp>

namespace weir {

class ColdSnapshots {
 public:
  /// `copy` lacks only its id.
  ColdSnapshots(ColdPages& pages, const PageCodec& codec, ColdDisk& disk, StoreCopy copy);

  /// The store is what the checkpoint holds that the task was restored from; if it was opened from a copy, that one.
  void continue_chain(std::optional<CopyId> copy);
  /// The log will have all changes since the table was written for this checkpoint, when it was in memory.
  void continue_after(std::uint64_t checkpoint) { first_base_ = checkpoint; }
  /// Gets those changes, before the store has any rows.
  void log_before_store(const StateChunk& chunk) { log_.add(chunk); }
  void break_chain();
  /// Gets all that is flushed while the job runs.
  void log(const StateChunk& chunk);

  /// begin at_barrier write_some* | discard. The store is what the table was at the barrier when at_barrier() is called.
  void begin(const SnapshotTerms& terms);
  void at_barrier();
  bool write_some(const ChunkSink& sink);
  void discard() { snapshot_.reset(); }
  bool awaits_barrier() const { return snapshot_ && !snapshot_->is_cut; }
  /// Whether rows change too fast for this snapshot. The next one would be longer still, and so on until none completes.
  bool is_behind() const;
  /// Waits a moment for the copy, until which the store must not change. True when it is made.
  bool await_copy();

 private:
  /// Where the sweep stands in a checkpoint.
  struct SweepPlace {
    bool has_begun = false;
    PageId next = 0;
  };
  /// What is remembered of a checkpoint until a later one is complete.
  struct Taken {
    SweepPlace sweep;
    std::optional<CopyId> copy;
  };
  struct Snapshot {
    SnapshotTerms terms;
    bool continues = false;
    SweepPlace sweep = {};
    bool is_cut = false;
    bool is_announced = false;
    std::uint64_t sweep_bytes = 0;  // that are left to write
    std::unique_ptr<ColdScan> scan = {};
    std::uint64_t written_bytes = 0;
    std::uint64_t later_bytes = 0;  // flushed since its barrier
  };

  void announce(const ChunkSink& sink);
  void sweep_some(const ChunkSink& sink);

  ColdPages& pages_;
  const PageCodec& codec_;
  ChangeLog log_;
  StoreCopy copy_;                               // the newest
  std::optional<std::uint64_t> copied_version_;  // of the pages
  std::uint64_t copied_bytes_ = 0;               // of the store, at the last barrier
  bool copying_ = false;
  std::optional<std::uint64_t> first_base_;  // the log goes on from every complete checkpoint from this one on; empty: from none
  std::map<std::uint64_t, Taken> taken_;     // by checkpoint
  std::optional<Snapshot> snapshot_;
};

}  // namespace weir
