// A RowTable whose entries may have a time to live. The time of an entry's last use is in a second table, so that using a large entry adds
// little to the next checkpoint, and entries have one format with and without a time to live:
//
//   annotation "last use of NAME" := key -> time      of 8 bytes
//
// That table exists only with a time to live. Entries that are restored without it count as used at the restore.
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
  ExpiringTable(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live, RowTable::OnDisk on_disk = {});
  ExpiringTable(const ExpiringTable&) = delete;
  ExpiringTable& operator=(const ExpiringTable&) = delete;

  RowTable& entries() const { return *entries_; }
  bool expires() const { return time_to_live_.has_value(); }

  /// Before entries are looked up. Reads them from disk together, and erases those that have expired.
  void fetch(std::span<const RowKey> keys) {
    entries_->fetch_all(keys);
    if (time_to_live_) erase_expired_among(keys);
  }
  /// Restarts its time to live. Must be called for each entry that is made.
  void prolong(Slot slot) {
    if (time_to_live_) prolong(slot, context_.now());
  }
  void prolong(Slot slot, ProcessingTime now);
  void erase(Slot slot);
  /// For on_processing_time(), which it asks for.
  void expire(ProcessingTime now);

 private:
  void declare_last_uses(const std::string& name);
  std::int64_t deadline_of(std::string_view last_use) const;
  void set_timer(const RowTable& last_uses, Slot use);
  void erase_expired_among(std::span<const RowKey> keys);
  void expire_in_memory(ProcessingTime now);

  OperatorContext& context_;
  std::optional<Duration> time_to_live_;
  RowTable* entries_ = nullptr;
  RowTable* last_uses_ = nullptr;  // null without a time to live
  SlotTimers deadlines_;           // by the slots of last_uses_
};

}  // namespace weir::rows
