// A batch mostly has far fewer groups than rows. Finding them among its rows costs less than a look-up in state, which packs and hashes a
// key twice, so operators first number the groups of a batch, and then look up each of them once. One thread.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include <weir/rows/group_table.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {

/// Keeps its memory from one batch to the next.
class BatchGroups {
 public:
  /// Numbers the groups in the order of their first rows. Keys are equal where their packed bytes are.
  void assign(const Vectors& key, std::size_t rows);

  std::size_t size() const { return firsts_.size(); }
  /// For each row the number of its group.
  std::span<const std::uint32_t> numbers() const { return numbers_; }
  /// For each group its first row.
  std::span<const std::uint32_t> firsts() const { return firsts_; }
  /// The entries of these rows.
  Vectors of_firsts(const Vectors& columns) const;

 private:
  bool number_by_hashes(const Vectors& key);
  void number_by_bytes(const Vectors& key);
  template <class Same>
  void number(Same same);

  std::vector<std::uint32_t> numbers_;
  RowNumbers firsts_;
  std::vector<std::uint64_t> hashes_;
  std::vector<std::uint32_t> index_;  // of groups, by hash
  PackedRows packed_;
};

/// Adds the rows of batches to their groups. A row that is taken back from a group without rows is dropped, as when the group has expired.
class RowAdder {
 public:
  /// `merged` is the column that batch_merge() has added, if the rows come through one. Borrows the aggregates.
  RowAdder(Aggregates& aggregates, std::optional<std::uint32_t> merged);

  /// Row first + i goes to groups[numbers[i]]; where that has no cells it is dropped, and counted in what is returned.
  std::size_t add(const RowBatch& batch, std::size_t first, std::span<const std::uint32_t> numbers, std::span<const Group> groups);

 private:
  /// Gives each row its group, and counts it there. Returns how many are dropped.
  std::size_t count_rows(std::span<const std::uint32_t> numbers, std::span<const Group> groups);
  std::size_t add_merged(const Vector& merged, std::size_t first);

  Aggregates& aggregates_;
  std::optional<std::uint32_t> merged_;
  SpareGroups spare_;
  Group nowhere_;  // stands for the group of a row that is dropped
  std::vector<Group> groups_;
  std::vector<Sign> weights_;
};

}  // namespace weir::rows
