// Buffers rows until the watermark reaches them, and releases them in order of time and then of arrival. They are stored in the key groups
// of their partitions.
//
//   "waiting":  group arrival -> time row      group: the upper half of the partition's hash; all three numbers of 8 bytes
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include <weir/rows/row_table.hpp>

namespace weir::rows {

class RowsByTime {
 public:
  void open(OperatorState& state, const std::string& name, const Fields& fields);

  /// Call these from the Operator functions of the same names.
  void catch_up();
  void before_snapshot();

  void add(std::int64_t time, std::uint64_t partition_hash, std::string_view row);

  struct Due {
    Vectors columns;
    std::vector<std::int64_t> times;
  };
  bool any_due(std::int64_t time);
  /// Removes rows at or before `time`: up to `enough` of them, or fewer if they are large, plus all further rows with the same time as the
  /// last.
  Due take(std::int64_t time, std::size_t enough);

 private:
  struct Key {
    std::uint64_t group = 0;
    std::uint64_t arrival = 0;
  };
  struct HeapEntry {
    std::int64_t time = 0;
    std::uint64_t arrival = 0;
    Slot slot = kNoSlot;

    friend auto operator<=>(const HeapEntry&, const HeapEntry&) = default;
  };

  static HeapEntry entry_of(const RowTable& table, Slot slot);
  void on_restored(const RowTable& table, Slot slot);
  void read_restored();
  void push(const HeapEntry& entry);
  HeapEntry pop();
  void wake_first(std::int64_t time);

  Fields fields_;
  RowTable* table_ = nullptr;
  std::vector<HeapEntry> heap_;  // earliest first; evicted rows stay in it, and are skipped
  bool restored_ = false;        // the heap must be rebuilt
  std::uint64_t arrivals_ = 0;
  std::vector<std::uint64_t>* stored_arrivals_ = nullptr;  // only with state on disk, where a restore may load none of the rows
  std::vector<Slot> taken_;
  std::vector<std::string_view> rows_;
};

}  // namespace weir::rows
