// The hash table of a batch aggregate: numbers the distinct keys from 0 as they arrive, for a column of keys at a time. Keys are equal as in
// packed_rows.hpp: NULL equals NULL, NaN equals NaN, and 0.0 differs from -0.0.
//
// A single integer key indexes an array for as long as its values are dense. Other keys are hashed column by column, matched by their
// hashes, and then verified column by column. Keys with dictionary codes are hashed only once. Keys must not be nested. Not thread-safe.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <vector>

#include <weir/rows/coded_groups.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

class GroupIndex {
 public:
  explicit GroupIndex(const Fields& key);

  std::size_t size() const { return size_; }
  std::size_t memory_bytes() const;

  /// Sets each row's number, and adds the keys that are new. Without key columns there is one group, even if there is no row.
  void find_or_add(const Vectors& keys, std::span<std::uint32_t> numbers);
  /// Returns the keys of a range of groups.
  Vectors keys(std::size_t first, std::size_t count) const;

 private:
  void find_by_value(const Vectors& keys, std::span<std::uint32_t> numbers);
  void make_room(const Vectors& keys, std::size_t rows);
  bool make_array(const VectorPtr& key, std::size_t groups);
  void make_slots(std::size_t groups);
  /// Returns false if a key is outside of the array.
  bool find_in_array(const Vectors& keys, std::span<std::uint32_t> numbers);
  void find_in_slots(const Vectors& keys, std::span<std::uint32_t> numbers);
  std::uint32_t find_after_collision(const Vectors& keys, std::uint32_t row);
  void hash_keys(const Vectors& keys, std::size_t rows);
  void append_keys(const Vectors& keys, std::span<const std::uint32_t> rows);

  std::vector<std::shared_ptr<Vector>> keys_;  // shared only for the duration of a call
  std::size_t size_ = 0;
  std::size_t key_bytes_ = 0;
  CodedGroups coded_;

  // At most one of these two tables is in use. Both hold a group's number plus 1, or 0.
  RowNumbers array_;                  // indexed by the key minus array_base_; its last entry is for NULL
  std::uint64_t array_base_ = 0;      // modulo 2^64
  std::vector<std::uint64_t> slots_;  // linear probing; the upper half of a slot is that of its key's hash
  unsigned shift_ = 0;                // leaves the bits of a slot's index

  // Scratch space.
  std::vector<std::uint64_t> hashes_;
  std::vector<std::uint8_t> differs_;
  RowNumbers added_;
};

}  // namespace weir::rows
