// The groups of a batch aggregate that are in memory: their keys, and the cells of their calls (aggregator.hpp). Groups are numbered in the
// order of their first rows, and are only removed all at once.
//
// A partial row stands for the rows that a group has received so far. Pre-aggregation, spilling and checkpoints all use this form:
//
//   partial row := the columns of an input row, of which only the keys matter; cells
//   cells       := an ARRAY of BIGINT with the cells of the first few calls
//
// These calls merge the cells, and the others read the row. An input row is thus a partial row with an empty array. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include <weir/rows/aggregator.hpp>
#include <weir/rows/group_aggregate.hpp>
#include <weir/rows/group_index.hpp>

namespace weir::rows {

class HashGroups {
 public:
  static constexpr std::size_t kBlockGroups = 4096;  // the unit of allocation and of checkpoints

  /// Requires can_hash_aggregate(). `spec.merged` is set if the input consists of partial rows. DISTINCT is ignored.
  explicit HashGroups(const AggregateSpec& spec);

  const Fields& partial_fields() const { return partial_fields_; }
  std::size_t size() const { return index_.size(); }
  std::size_t memory_bytes() const { return index_.memory_bytes() + size() * words_ * sizeof(std::int64_t); }

  /// Adds input rows or partial rows. Returns the group of each, which is valid until the next call.
  std::span<const std::uint32_t> add(const Vectors& columns, std::size_t rows);
  void clear();

  /// These return a row for each group of a range.
  Vectors keys(std::size_t first, std::size_t count) const { return index_.keys(first, count); }
  Vectors results(std::size_t first, std::size_t count);
  Vectors partial_rows(std::size_t first, std::size_t count);
  /// Converts input rows to partial rows, and leaves partial rows as they are.
  Vectors as_partial_rows(Vectors columns, std::size_t rows);

 private:
  std::int64_t* cells_of(std::size_t group) const { return blocks_[group / kBlockGroups].get() + group % kBlockGroups * words_; }
  void make_cells(std::size_t first);
  /// Merges the cells that the rows have for one call, and gives these rows the weight 0. Returns false if no row is left to add.
  bool merge_cells(Aggregator& aggregator, const Vector& cells);
  void weigh(const AggregateCall& call, const Vectors& columns);

  const ColumnList key_;
  const Fields partial_fields_;
  std::vector<std::unique_ptr<Aggregator>> aggregators_;  // one per call
  std::vector<Aggregator*> writers_;                      // one per cell; SUM and AVG of a column share theirs
  std::size_t words_ = 0;                                 // per group
  GroupIndex index_;
  std::vector<std::unique_ptr<std::int64_t[]>> blocks_;
  Vectors blanks_;  // a partial row of NULLs and an empty array, repeated for the size of the last request

  // Scratch space, with one entry per row.
  RowNumbers numbers_;
  std::vector<Group> groups_;
  std::vector<Sign> weights_;
};

/// Returns true if the input is append-only, no key is nested, and the state of every call has a fixed size, apart from DISTINCT.
bool can_hash_aggregate(const AggregateSpec& spec);
/// Returns true if merging partial rows in any order gives the same results as adding the rows. Requires can_hash_aggregate().
bool can_merge_partial_rows(const AggregateSpec& spec);

/// Returns the fields of the partial rows of an aggregate.
Fields partial_fields_of(const AggregateSpec& spec);

}  // namespace weir::rows
