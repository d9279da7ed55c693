// What the bridge needs to know of a stream's record type, so that its operators are compiled once and not in every job. A value.
#pragma once

#include <weir/dataflow/batch.hpp>
#include <weir/operators/changelog.hpp>
#include <weir/record/value_type.hpp>

namespace weir::detail {

struct BridgedType {
  const RecordType* batches;
  const ValueType* row;  // of a Change<T>: that of T
  bool is_changelog;
  std::size_t record_bytes;
  /// Lists the row of each record, or both rows of each change, where null stands for a missing one.
  void (*list_rows)(AnyBatch& batch, std::vector<const void*>& rows);
  /// Gives an empty batch this many records, and returns the first.
  std::byte* (*add_records)(AnyBatch& batch, std::size_t count);
  /// Creates the row of a change that this sign stands for.
  void* (*add_side)(void* change, int sign);
};

template <class T>
BridgedType bridged_type() {
  using Row = weir::RowOf<T>;
  static constexpr bool kIsChange = !std::is_same_v<T, Row>;
  const auto list_rows = [](AnyBatch& batch, std::vector<const void*>& rows) {
    const Records<T>& records = batch_of<T>(batch).records;
    rows.resize((kIsChange ? 2 : 1) * records.size());
    for (std::size_t i = 0; i < records.size(); ++i) {
      const T& record = records[i];
      if constexpr (kIsChange) {
        rows[2 * i] = record.before ? &*record.before : nullptr;
        rows[2 * i + 1] = row_after(record);
      } else {
        rows[i] = &record;
      }
    }
  };
  const auto add_records = [](AnyBatch& batch, std::size_t count) {
    std::vector<T>& records = batch_of<T>(batch).records.own();
    records.resize(count);
    return reinterpret_cast<std::byte*>(records.data());
  };
  const auto add_side = [](void* change, [[maybe_unused]] int sign) -> void* {
    if constexpr (kIsChange) return &(sign < 0 ? static_cast<T*>(change)->before : static_cast<T*>(change)->after).emplace();
    else return change;
  };
  return {&record_type<T>(), &value_type<Row>(), kIsChange, sizeof(T), list_rows, add_records, add_side};
}

}  // namespace weir::detail
