// The most recent rows of each partition, by their sequence numbers: the rows of a frame, or of the partial matches. The operator must
// track which numbers a partition has.
//
//   "recent":  partition number -> time row      both numbers of 8 bytes
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

class RecentRows {
 public:
  struct Row {
    std::int64_t time = 0;
    std::string_view bytes;  // valid until the row is erased
  };

  void open(OperatorState& state, const std::string& name, const Fields& fields);
  /// Loads the rows of these partitions from disk together.
  void fetch(std::span<const RowKey> partitions) const { table_->fetch_all(partitions); }

  void add(const RowKey& partition, std::int64_t number, const Row& row);
  /// A missing row is a Bug.
  Row at(const RowKey& partition, std::int64_t number);
  /// Erases the rows from `first` up to `end`.
  void erase(const RowKey& partition, std::int64_t first, std::int64_t end);

 private:
  RowKey key_of(const RowKey& partition, std::int64_t number);
  Slot slot_of(const RowKey& partition, std::int64_t number);

  RowTable* table_ = nullptr;
  std::string key_;
};

}  // namespace weir::rows
