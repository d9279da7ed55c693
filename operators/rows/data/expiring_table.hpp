// A RowTable whose entries may have a TTL. The time of an entry's last use is in a second table. Using a large entry therefore adds little
// to the next checkpoint, and entries have the same format with and without a TTL:
//
//   annotation "last use of NAME" := key -> time      of 8 bytes
//
// That table exists only with a TTL. Entries that are restored without it count as used at the time of the restore. The class declares its
// tables, and borrows the context. Not thread-safe.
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

  /// Call it before looking entries up. It loads them from disk together, and erases those that have expired.
  void fetch(std::span<const RowKey> keys) {
    entries_->fetch_all(keys);
    if (time_to_live_) erase_expired_among(keys);
  }
  /// Restarts an entry's TTL. Must be called for every new entry.
  void prolong(Slot slot) {
    if (time_to_live_) prolong(slot, context_.now());
  }
  void prolong(Slot slot, ProcessingTime now);
  void erase(Slot slot);
  /// Call it from on_processing_time(). The table requests the wake-ups itself.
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
  RowTable* last_uses_ = nullptr;  // null without a TTL
  SlotTimers deadlines_;           // by the slots of last_uses_
};

}  // namespace weir::rows
