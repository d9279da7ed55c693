// HashGroups as a table of the state. A checkpoint writes the blocks of groups that have changed as partial rows, and notes which groups
// have not been emitted:
//
//   entries := (task, block, (partial row))*                 one chunk per block, which replaces the block's earlier chunks
//   union   := (task, first group, end group, first, end)*   the task's key groups, and the range of its groups that are left
//
// An entry has three fields, since the engine takes a pair for a key and a value. Changed blocks are copied at the barrier. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <tuple>
#include <vector>

#include <weir/rows/hash_groups.hpp>
#include <weir/rows/staged_chunks.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::rows {

class StoredGroups final : public Table {
 public:
  /// Creates a table that the state owns.
  static StoredGroups& declare(OperatorState& state, const std::string& name, const AggregateSpec& spec);

  /// Change the groups only through the functions below.
  HashGroups& groups() { return groups_; }
  void add(const Vectors& columns, std::size_t rows);
  /// The number of groups that have left the state. They are the first ones.
  std::size_t dropped() const { return dropped_; }
  /// Drops the next groups, and clears the table after the last one.
  void drop(std::size_t count);

  /// Passes on the restored partial rows of the task's key groups. Call it once, before the table is first used.
  void take_restored(const std::function<void(const Vectors&, std::size_t)>& visit);
  /// Call it from the Operator function of the same name.
  void before_snapshot();

  void freeze(SnapshotMode mode) override;
  bool write_some(std::size_t budget, const ChunkSink& sink) override;
  void discard() override { unwritten_.clear(); }
  void restore(const StateChunk& chunk) override;
  std::string row_schema() const override { return to_text(format_.schema()); }
  std::size_t memory_bytes() const override { return groups_.memory_bytes(); }

 private:
  using Listed = std::tuple<std::uint32_t, std::uint32_t, std::uint32_t, std::uint64_t, std::uint64_t>;

  struct Block {
    std::uint32_t number = 0;
    Vectors columns;
  };

  StoredGroups(const StateScope& scope, std::string name, const AggregateSpec& spec, std::vector<Listed>& listed);

  const StateScope scope_;
  const ColumnList partitioned_by_;
  HashGroups groups_;
  RowChunkFormat format_;
  std::vector<Listed>& listed_;
  std::unique_ptr<StagedChunks> restored_;

  std::size_t dropped_ = 0;
  std::vector<std::uint8_t> changed_;  // by block, since the last snapshot; empty without checkpoints
  std::deque<Block> unwritten_;
};

}  // namespace weir::rows
