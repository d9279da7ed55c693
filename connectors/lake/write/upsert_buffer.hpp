// An equality delete does not apply to the data files of its own snapshot, so a snapshot must have at most one row for each key. This
// buffer keeps the last change of each key until it is written. One thread.
#pragma once

#include <functional>

#include <weir/parquet/parquet_column.hpp>

namespace weir::lake {

class UpsertBuffer {
 public:
  /// `key` has the indexes of top-level columns that are not nested.
  UpsertBuffer(ParquetField schema, std::vector<std::size_t> key);

  const ParquetField& key_schema() const { return key_schema_; }

  /// A negative sign deletes the row's key. `signs` is empty if there are no deletions.
  void add(const ParquetColumn& rows, std::span<const std::int8_t> signs);
  std::size_t held_bytes() const;

  /// Empties the buffer. Passes all changed keys, and the rows of those that still exist, to `write` in batches.
  void drain(const std::function<void(const ParquetColumn& keys, const ParquetColumn& rows)>& write);

 private:
  enum class Fate : std::uint8_t { Written, Deleted, Superseded };
  struct Slot {
    std::uint32_t hash = 0;
    std::uint32_t row = kEmpty;
  };
  static constexpr std::uint32_t kEmpty = UINT32_MAX;

  void add_row(const ParquetColumn& rows, std::size_t row, Fate fate);
  void index_rows(std::size_t first);
  void index_row(Slot added);
  std::uint32_t hash_of_key(std::size_t row) const;
  void grow_index();
  void drop_superseded();

  ParquetField schema_;
  std::vector<std::size_t> key_;
  ParquetField key_schema_;
  ParquetColumn rows_;
  std::vector<Fate> fates_;  // by row
  std::vector<Slot> index_;  // the last row of each key, with linear probing
  std::size_t keys_ = 0;
};

}  // namespace weir::lake
