// The accumulators of each partition's frame, for OVER in time order. They are in memory while the partition is. Writing an accumulator
// that holds many values, as for COUNT(DISTINCT x), at every checkpoint would be too expensive. The stored accumulator may therefore be an
// older one, or missing, and the rows that arrived since are added to it after a restore.
//
//   "sums":  partition -> number accumulator      the number, of 8 bytes, is that of the first row that the accumulator has not seen
//
// Not thread-safe.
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
  /// Loads the stored accumulators of these partitions from disk together.
  void fetch(std::span<const RowKey> partitions) const { stored_->fetch_all(partitions); }

  Accumulators& functions() { return functions_; }
  bool is_loaded(Slot slot) const { return slot < sums_.size() && sums_[slot]; }
  Accumulator& of(Slot slot) { return *sums_[slot]; }

  /// Deserializes the stored accumulator. Returns the number of the first row that it has not seen, or nullopt if it has seen none.
  std::optional<std::int64_t> load(Slot slot, const RowKey& partition);
  void unload(Slot slot);
  /// Returns the size of what was stored, in bytes.
  std::size_t store(Slot slot, const RowKey& partition, std::int64_t next);
  void erase_stored(const RowKey& partition);

 private:
  Accumulators functions_;
  RowTable* stored_ = nullptr;
  std::vector<std::optional<Accumulator>> sums_;  // indexed by the operator's slot of the partition
  std::string value_;
};

}  // namespace weir::rows
