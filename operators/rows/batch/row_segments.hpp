// The rows that a batch operator keeps, as columns: in memory, or hash-partitioned in a spill file. Rows are only added, and are removed a
// partition or a segment at a time. Each row has a mark, such as "has found a match".
//
// A segment is a few thousand rows that never change. A checkpoint writes the segments that are new, and lists those that still exist:
//
//   entries := (task, number, (column*))*                  one chunk per segment, which `task` and `number` identify
//   union   := (segment, first group, end group, marks)*   segment: task << 32 | number; the key groups of that task
//   marks   := one bit per row, the first row in the lowest bit; missing bytes are 0
//
// An entry has three fields, since the engine takes a pair for a key and a value. Partitions are not stored: a restore adds the rows of the
// task's key groups again. The rows of a key keep their order. Not thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include <weir/rows/row_batch.hpp>
#include <weir/rows/spill_file.hpp>
#include <weir/rows/staged_chunks.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

/// A set of hashes: a 1, followed by six bits for each time that the set was split. Equal keys have the same partition in every store.
using HashPartition = std::uint32_t;
inline constexpr HashPartition kAllHashes = 1;

struct MarkedRows {
  Vectors columns;
  std::size_t size = 0;
  std::vector<std::uint8_t> marks;  // 0 or 1 for each row
};

class RowSegments final : public Table {
 public:
  struct Options {
    std::string name;
    Fields fields;
    ColumnList partitioned_by;  // as the operator's input is
    bool may_spill = true;
    bool restores_marked = true;  // otherwise a mark means that the row has been consumed
    ColumnList split_by = {};     // the columns that choose a row's partition, if they are more than partitioned_by
    ColumnList strict_keys = {};  // a row with a NULL in one of these columns equals no other row, and may be put in any partition
  };

  /// Creates a store that the state owns. The operator may be opened ahead: restored rows are added when the store is first used.
  static RowSegments& declare(OperatorState& state, Options options);

  /// Rows join kAllHashes, and are spilled when memory is short. Nothing may be loaded meanwhile, except by load_segment().
  void add(const Vectors& columns, std::size_t size);
  /// Returns true if any partition was split. From then on, added rows are only buffered.
  bool has_spilled();
  /// Moves the rows of a partition to its 64 parts on disk.
  void split(HashPartition partition);
  static bool can_split(HashPartition partition);

  /// Returns a partition that has rows which are not loaded.
  std::optional<HashPartition> any_partition();
  /// Returns about the memory that the partition's rows need.
  std::size_t bytes_of(HashPartition partition);

  /// These make some rows available in loaded(), where their marks may be set. The rows stay in the state until drop_loaded().
  void load_partition(HashPartition partition);
  /// Returns false if the partition has no rows.
  bool load_segment(HashPartition partition);
  MarkedRows& loaded() { return loaded_; }
  void drop_loaded();

  /// Call it from the Operator function of the same name.
  void before_snapshot();

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override { unwritten_.clear(); }
  void restore(const StateChunk& chunk) override;
  std::string row_schema() const override { return to_text(format_.schema()); }
  std::size_t memory_bytes() const override;

 private:
  using Listed = std::tuple<std::uint64_t, std::uint32_t, std::uint32_t, std::string>;

  struct Segment {
    std::uint64_t id = 0;
    std::size_t size = 0;
    std::size_t bytes = 0;
    Vectors columns = {};  // if it is in memory, where its rows begin at `first`
    std::size_t first = 0;
    std::optional<SpillFile::Extent> extent = {};  // otherwise
    std::vector<std::uint8_t> marks = {};          // empty if no row is marked, or if it is loaded
  };
  struct Partition {
    std::deque<Segment> segments;
    std::size_t bytes = 0;
  };

  RowSegments(const StateScope& scope, Options options, std::vector<Listed>& listed);

  void add_restored_rows();
  void append(const MarkedRows& rows);
  void close_open_segment();
  void insert(HashPartition partition, Segment segment);
  std::deque<Segment> take(HashPartition partition);
  void load(std::deque<Segment> segments);
  /// Reads segments into one set of columns. Frees each one's memory as soon as it is copied.
  MarkedRows concatenate(std::deque<Segment>& segments) const;
  void write_parts(HashPartition partition, const MarkedRows& rows);
  Vectors columns_of(const Segment& segment) const;

  StateScope scope_;
  Options options_;
  RowChunkFormat format_;
  Schema spilled_schema_;  // the columns without a segment id
  std::vector<Listed>& listed_;
  std::unique_ptr<StagedChunks> restored_;

  std::vector<Vector> open_;  // the rows of the next segment
  std::vector<std::uint8_t> open_marks_;
  std::size_t open_bytes_ = 0;
  std::map<HashPartition, Partition> partitions_;
  std::deque<Segment> loaded_segments_;
  MarkedRows loaded_;
  std::unique_ptr<SpillFile> file_;

  std::uint64_t next_id_;
  std::uint64_t first_unstored_ = 0;  // the segments from this one on are in no snapshot yet
  std::deque<Segment> unwritten_;     // copies of the segments that the snapshot in progress lacks
};

}  // namespace weir::rows
