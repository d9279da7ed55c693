// A batch usually has far fewer groups than rows. Grouping within the batch is cheaper than a state lookup, which packs a key and hashes it
// twice. Operators therefore number the groups of a batch first, and then look up each group once. Not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/rows/group_table.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// Reuses its memory from one batch to the next.
class BatchGroups {
 public:
  /// Numbers the groups in the order of their first rows. Keys are equal if their packed bytes are.
  void assign(const Vectors& key, std::size_t rows);

  std::size_t size() const { return firsts_.size(); }
  /// For each row the number of its group.
  std::span<const std::uint32_t> numbers() const { return numbers_; }
  /// For each group its first row.
  std::span<const std::uint32_t> firsts() const { return firsts_; }
  /// Returns the values of `columns` in the first row of each group.
  Vectors of_firsts(const Vectors& columns) const;

 private:
  bool number_by_hashes(const Vectors& key);
  void number_by_bytes(const Vectors& key);
  template <class Same>
  void number(Same same);

  std::vector<std::uint32_t> numbers_;
  RowNumbers firsts_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::uint32_t> index_;  // a hash table of groups
  PackedRows packed_;
};

/// Adds the rows of batches to their groups. A retraction for an empty group is dropped, which happens when the group has expired.
class RowAdder {
 public:
  /// `merged` is the column that batch_merge() has added, if the input is pre-aggregated. `aggregates` must outlive this object.
  RowAdder(Aggregates& aggregates, std::optional<std::uint32_t> merged);

  /// Adds row first + i to groups[numbers[i]]. Rows whose group has no cells are dropped. Returns how many were dropped.
  std::size_t add(const RowBatch& batch, std::size_t first, std::span<const std::uint32_t> numbers, std::span<const Group> groups);

 private:
  /// Assigns each row its group, and updates the group's row count. Returns how many rows are dropped.
  std::size_t count_rows(std::span<const std::uint32_t> numbers, std::span<const Group> groups);
  std::size_t add_merged(const Vector& merged, std::size_t first);

  Aggregates& aggregates_;
  std::optional<std::uint32_t> merged_;
  SpareGroups spare_;
  Group nowhere_;  // a dummy group for dropped rows
  std::vector<Group> groups_;
  std::vector<Sign> weights_;
};

}  // namespace weir::rows
