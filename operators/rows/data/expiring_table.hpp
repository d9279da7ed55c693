// A RowTable whose entries may have a time to live. When a life ends is not in the entry, so that using one changes nothing in checkpoints;
// after a restore each entry lives anew. For entries that have gone to disk a second table has these times:
//
//   "~disk ends of NAME":  key -> time      of 8 bytes
//
// Declares its tables, and borrows the context. One thread.
#pragma once

#include <optional>
#include <span>
#include <string>

#include <weir/dataflow/operator.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

class ExpiringTable {
 public:
  /// Without a time to live, entries are due on disk as `on_disk` says.
  ExpiringTable(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live, RowTable::OnDisk on_disk = {});
  ExpiringTable(const ExpiringTable&) = delete;
  ExpiringTable& operator=(const ExpiringTable&) = delete;

  RowTable& entries() const { return *entries_; }
  bool expires() const { return time_to_live_.has_value(); }

  /// Before entries are looked up. Reads them from disk together, and erases those whose life has ended there.
  void fetch(std::span<const RowKey> keys) {
    if (entries_->is_on_disk()) fetch_from_disk(keys);
  }
  /// Its life starts anew. Must be called for each entry that is made.
  void prolong(Slot slot) {
    if (time_to_live_) prolong(slot, context_.now());
  }
  void prolong(Slot slot, ProcessingTime now);
  void erase(Slot slot);
  /// For on_processing_time(), which it asks for.
  void expire(ProcessingTime now);

 private:
  void fetch_from_disk(std::span<const RowKey> keys);
  void expire_in_memory(ProcessingTime now);
  void on_restored(const RowTable& table, Slot slot);
  void on_forgetting(const RowTable& table, Slot slot);

  OperatorContext& context_;
  std::optional<Duration> time_to_live_;
  std::int64_t end_of_restored_ = 0;  // no life ends before
  SlotTimers ends_;                   // of the entries in memory
  RowTable* entries_ = nullptr;
  RowTable* stored_ends_ = nullptr;  // if entries expire and may go to disk
};

}  // namespace weir::rows
