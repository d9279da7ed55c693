// A batch that has arrived on one side of a join: its keys, and its rows in stored form. Reuses its memory from one batch to the next. Not
// thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/rows/join_spec.hpp>

namespace weir::rows {

class JoinInput {
 public:
  JoinInput(const JoinSpec& spec, std::uint32_t side);
  /// For a join in which a NULL in any key column matches nothing.
  JoinInput(const ColumnList& key, ColumnList kept);

  /// The results of all other functions are valid until the next call.
  void assign(const RowBatch& batch);

  const RowKey& key(std::size_t row) const { return keys_[row]; }
  /// Returns the keys from `first` on, as many as a table should prefetch at a time.
  std::span<const RowKey> keys_ahead(std::size_t first) const;
  std::span<const RowKey> keys() const { return keys_.all(); }
  /// Returns true if the key contains a NULL that matches nothing.
  bool matches_nothing(std::size_t row) const { return !null_keys_.empty() && null_keys_[row] != 0; }

  /// Returns the stored columns of a row, packed. Valid until the next call.
  std::string_view packed(std::size_t row) { return all_packed_ ? packed_[row] : pack(row); }
  /// Makes the results of packed() valid until the next batch.
  void pack_all();
  /// Returns true if a row is a retraction and the next row is an insertion with the same key.
  bool begins_update(const RowBatch& batch, std::size_t row) const;
  /// Returns true if a row is a retraction and the next row inserts it again, in all columns that the join reads.
  bool is_undone_by_next(const RowBatch& batch, std::size_t row);

 private:
  std::string_view pack(std::size_t row);

  KeyColumns key_;
  ColumnList strict_key_;  // the key columns in which NULL matches nothing
  ColumnList kept_;

  RowKeys keys_;
  std::vector<std::uint8_t> null_keys_;
  Vectors columns_;  // the stored columns
  PackedRows packed_;
  bool all_packed_ = false;
  std::size_t packed_singly_ = 0;  // the number of rows packed one at a time
  std::string single_;
};

/// Returns true if a row and the next one have the same packed values in these columns.
bool is_same_in_next_row(const RowBatch& batch, std::size_t row, const ColumnList& columns);

/// Reads an entry of a timestamp column in whole milliseconds.
std::int64_t milliseconds_at(const Vector& times, std::size_t row);
/// The same for a column of event times. Throws PermanentFailure for NULL.
std::int64_t event_time_at(const Vector& times, std::size_t row);

}  // namespace weir::rows
