// A batch that has come to one side of a join: its keys, and its rows as they are stored. Keeps its memory from one batch to the next.
// One thread.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include <weir/rows/join_spec.hpp>

namespace weir::rows {

class JoinInput {
 public:
  JoinInput(const JoinSpec& spec, std::uint32_t side);

  /// All else is valid until the next call.
  void assign(const RowBatch& batch);

  const RowKey& key(std::size_t row) const { return keys_[row]; }
  /// Of the rows from `first` on, as many as a table should prepare for at a time.
  std::span<const RowKey> keys_ahead(std::size_t first) const;
  std::span<const RowKey> keys() const { return keys_.all(); }
  /// Whether the key has a NULL that equals nothing.
  bool matches_nothing(std::size_t row) const { return !null_keys_.empty() && null_keys_[row] != 0; }

  /// The kept columns of a row. Valid until the next call.
  std::string_view packed(std::size_t row) { return all_packed_ ? packed_[row] : pack(row); }
  /// Whether a row is taken back and the next one brings it again, as far as the join can tell.
  bool is_undone_by_next(const RowBatch& batch, std::size_t row);

 private:
  std::string_view pack(std::size_t row);
  void pack_all();

  KeyColumns key_;
  ColumnList strict_key_;  // the columns in which NULL equals nothing
  ColumnList kept_;

  RowKeys keys_;
  std::vector<std::uint8_t> null_keys_;
  Vectors columns_;  // the kept ones
  PackedRows packed_;
  bool all_packed_ = false;
  std::size_t packed_singly_ = 0;  // rows
  std::string single_;
};

/// The entry of a column of timestamps, in whole milliseconds.
std::int64_t milliseconds_at(const Vector& times, std::size_t row);
/// The same for a column of event times. Throws PermanentFailure for NULL.
std::int64_t event_time_at(const Vector& times, std::size_t row);

}  // namespace weir::rows
