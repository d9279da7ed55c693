// The hash table of a batch join: finds the rows that have a key, for a column of keys at a time. It is built once and never changes.
//
// Integer keys, also of several columns, are combined into one number by their ranges. If these numbers are dense, they index an array, and
// no hash is computed. All other keys are packed and hashed. Not thread-safe.
#pragma once

#include <cstdint>
#include <vector>

#include <weir/rows/packed_rows.hpp>

namespace weir::rows {

/// The smallest and the largest value of an integer column.
struct IntegerRange {
  std::int64_t min = 0;
  std::int64_t max = 0;

  /// The difference, which does not overflow.
  std::uint64_t width() const { return offset_of(max); }
  /// Greater than width() if the value is outside of the range.
  std::uint64_t offset_of(std::int64_t value) const { return static_cast<std::uint64_t>(value) - static_cast<std::uint64_t>(min); }
};

inline bool has_small_integers(const Vector& column) { return column.storage() == Storage::Int32 || column.storage() == Storage::Int64; }

/// Calls `visit` with the entries of a column for which has_small_integers() is true.
template <class Visit>
void with_small_integers(const Vector& column, const Visit& visit) {
  if (column.storage() == Storage::Int32) visit(column.values<std::int32_t>());
  else visit(column.values<std::int64_t>());
}

/// Ignores NULLs. Returns the range of 0 if there is no value.
IntegerRange range_of(const Vectors& columns);

class KeyIndex {
 public:
  /// `null_matches` says for each key column whether NULL equals NULL. `probe_keys` has the types of the keys that find() will get.
  KeyIndex(const Vectors& keys, std::size_t size, std::vector<bool> null_matches, const Fields& probe_keys);

  /// Sets `firsts` to the first row with each key, or kNoRow.
  void find(const Vectors& keys, std::size_t size, RowNumbers& firsts);
  /// Returns true if no two rows have the same key.
  bool is_unique() const { return next_.empty(); }
  /// Returns the next row with the same key, or kNoRow.
  std::uint32_t next(std::uint32_t row) const { return is_unique() ? kNoRow : next_[row]; }

 private:
  struct Slot {
    std::uint64_t code = 0;
    std::uint32_t row = kNoRow;
  };

  /// Returns the number of possible codes, or 0 if the keys must be packed.
  std::uint64_t choose_ranges(const Vectors& keys, const Fields& probe_keys);
  /// Sets codes_ to a number for each key, or to kNoCode if it can match nothing.
  void encode(const Vectors& keys, std::size_t size, PackedRows& packed);
  Slot& slot_of(std::size_t row, const PackedRows& packed);
  std::size_t home_of(std::uint64_t code) const;

  std::vector<bool> null_matches_;
  std::vector<IntegerRange> ranges_;  // of each key column, unless is_packed_
  bool is_packed_ = false;
  PackedRows stored_keys_;   // if is_packed_
  RowNumbers by_code_;       // if the codes are dense; its last entry is kNoRow
  std::vector<Slot> slots_;  // otherwise: open addressing with linear probing
  unsigned shift_ = 0;       // leaves the bits of a slot's index
  RowNumbers next_;

  std::vector<std::uint64_t> codes_;
  PackedRows probed_keys_;
};

}  // namespace weir::rows
