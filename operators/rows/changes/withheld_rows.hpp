// In batch mode no operator may compute on a row that is retracted later. An operator whose results may still be retracted, such as the
// unmatched rows of an outer join, keeps them here and emits those that remain when event time ends.
//
// A retraction cancels a withheld row. If there is none, the row was emitted before the job was restored, and the operator emits the
// retraction at once.
//
//   key := the operator's key, the row      value := how many such rows there are, the size of the operator's key: int64 each
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

class WithheldRows {
 public:
  /// Declares its table. The state must not be used after this object is destroyed.
  WithheldRows(OperatorState& state, const std::string& name);
  WithheldRows(const WithheldRows&) = delete;
  WithheldRows& operator=(const WithheldRows&) = delete;

  /// Adds a packed row or cancels one. Returns false for the retraction of a row that is not withheld.
  bool withhold(const RowKey& key, std::string_view row, Sign sign);

  /// Removes up to `most` rows and passes them to `emit`, which borrows them for the call.
  Progress release(std::size_t most, const std::function<void(std::span<const std::string_view>)>& emit);

 private:
  struct Value {
    std::int64_t count = 0;
    std::int64_t key_bytes = 0;
  };

  Value read(Slot slot) const;

  SlotTimers waiting_;  // every entry is due at 0
  std::string key_;     // scratch space for the current entry's key
  RowTable* table_ = nullptr;
};

}  // namespace weir::rows
