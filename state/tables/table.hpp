// What the runtime sees of a piece of state: a named table that can be frozen at a barrier, written out a
// little at a time while the task goes on, and restored. Frozen means: from then on write_some yields the
// table as it was at the freeze, whatever happens to it meanwhile.
//
//   snapshot := freeze (write_some)* done | freeze … discard
//   chunks of a full snapshot hold every entry; those of a delta the entries changed since the last freeze
//   and, as tombstones, the keys erased since. To restore: the chunks of the last full snapshot, then of each
//   delta in turn first the tombstones, then the entries.
//
// One thread. A table belongs to one operator of one task.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include <weir/record/columns.hpp>
#include <weir/state/key_group.hpp>

namespace weir {

enum class SnapshotMode : std::uint8_t { Full, Delta };

/// How a reader applies a chunk.
enum class ChunkKind : std::uint8_t {
  Entries,     // keyed: put each entry whose key group the task owns
  Tombstones,  // keyed: erase each key
  Split,       // a list: its items are dealt out among the tasks when their number has changed
  Union,       // a list: every task gets all items of all tasks
  InFlight,    // elements that an overtaking barrier left behind on a channel
  Own,         // a Split list of the very task that it is given to, which keeps all items: never stored
  // Without rows, from a table on disk to the coordinator, and in no manifest; see disk/cold_snapshots.hpp.
  Continues,    // its parts in the snapshot's base stay, and its chunks are applied in the order in which they come
  RoundBegins,  // what follows this mark has all its rows,
  RoundEnds,    // once that one has come
};

/// Keyed chunks add up from snapshot to snapshot; those of a list are all of it each time.
constexpr bool is_keyed(ChunkKind kind) { return kind == ChunkKind::Entries || kind == ChunkKind::Tombstones; }

constexpr bool is_chain_mark(ChunkKind kind) { return kind >= ChunkKind::Continues && kind <= ChunkKind::RoundEnds; }

/// What tables on disk need to know of a snapshot. They go by this, whatever its mode.
struct SnapshotTerms {
  std::uint64_t checkpoint = 0;
  std::uint64_t base = 0;      // the complete checkpoint that they may build on; 0: none
  std::uint64_t complete = 0;  // the newest that the task knows to be
  bool sweeps = true;          // false while the job is changed, when checkpoints should be short
};

/// A piece of a snapshot: rows of the stated schema.
struct StateChunk {
  std::string table;
  ChunkKind kind = ChunkKind::Entries;
  std::string schema;  // text of the rows' schema
  Columns block;
};

using ChunkSink = std::function<void(StateChunk)>;

class Table {
 public:
  virtual ~Table() = default;

  virtual void freeze(SnapshotMode mode) = 0;

  /// Writes about `budget` entries of the frozen content. True once all is written.
  virtual bool write_some(std::size_t budget, const ChunkSink& sink) = 0;

  /// Gives up a snapshot. The next one must be full.
  virtual void discard() = 0;

  /// Applies a chunk of an earlier snapshot. Throws Failure when its rows cannot be read as this table's.
  virtual void restore(const StateChunk& chunk) = 0;
  /// No more chunks come for now: what restore() has only collected goes to its place.
  virtual void finish_restore() {}
  /// The chunks of a later snapshot are about to come: a list forgets its items.
  virtual void forget_items() {}

  /// The schema of its rows as text; empty where they are not records of the job's.
  virtual std::string row_schema() const { return {}; }

  virtual std::size_t memory_bytes() const = 0;
};

}  // namespace weir
