// The aggregates of each partition's frame, for OVER by time. They are in memory while it is. A checkpoint must not write all the values that one of
// them keeps, as COUNT(DISTINCT x) does, each time a row has come; so what is stored may be an older accumulator, or none, and the recent rows
// that came since are added to it after a restore.
//
//   "sums":  partition -> number accumulator      the number, of 8 bytes, is that of the first row that the accumulator has not seen
//
// One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include <weir/rows/accumulator.hpp>
#include <weir/rows/row_table.hpp>

namespace weir::rows {

class FrameSums {
 public:
  FrameSums(const std::vector<AggregateCall>& calls, const Fields& input, RowType::Signs signs);
  void open(OperatorState& state, const std::string& name);
  /// Reads what is stored of these partitions from disk together.
  void fetch(std::span<const RowKey> partitions) const { stored_->fetch_all(partitions); }

  Accumulators& functions() { return functions_; }
  bool is_loaded(Slot slot) const { return slot < sums_.size() && sums_[slot]; }
  Accumulator& of(Slot slot) { return *sums_[slot]; }

  /// Takes what is stored into memory. Returns the number of the first row that it has not seen; nothing if it has seen none.
  std::optional<std::int64_t> load(Slot slot, const RowKey& partition);
  void unload(Slot slot);
  /// Returns the size of what was stored, in bytes.
  std::size_t store(Slot slot, const RowKey& partition, std::int64_t next);
  void erase_stored(const RowKey& partition);

 private:
  Accumulators functions_;
  RowTable* stored_ = nullptr;
  std::vector<std::optional<Accumulator>> sums_;  // by the operator's slot of the partition
  std::string value_;
};

}  // namespace weir::rows
