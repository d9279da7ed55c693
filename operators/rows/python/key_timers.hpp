// Keyed timers. A key may have many, with one per time.
//
//   table := key, time (8 bytes) -> nothing
//
// The object must not be moved after it is opened. Not thread-safe.
#pragma once

#include <cstring>
#include <string>
#include <vector>

#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

class KeyTimers {
 public:
  struct Due {
    std::uint64_t partitioning_hash = 0;  // for key_in()
    std::string key;
    std::int64_t time = 0;
  };

  void open(OperatorState& state, const std::string& name) {
    table_ = &RowTable::declare(
        state, name,
        {.forgetting = [this](const RowTable&, Slot slot) { due_.cancel(slot); },
         .restored = [this](const RowTable& table, Slot slot) { due_.set(slot, timer_of(table.key(slot)).time); },
         .on_disk = RowTable::OnDisk{.due = [](std::string_view key, std::string_view) { return timer_of({0, key}).time; }}});
    due_.follow(*table_);
  }

  void set(const RowKey& key, std::int64_t time) { due_.set(table_->find_or_add(entry_of(key, time)).first, time); }
  void cancel(const RowKey& key, std::int64_t time) {
    const Slot slot = table_->find(entry_of(key, time));
    if (slot == kNoSlot) return;
    due_.cancel(slot);
    table_->erase(slot);
  }

  std::optional<std::int64_t> earliest() { return due_.earliest(); }
  /// Removes and returns the earliest timer, if it is at or before `time`.
  std::optional<Due> take_due(std::int64_t time) {
    while (due_.wake_some(time)) {}
    const Slot slot = due_.take_due(time);
    if (slot == kNoSlot) return std::nullopt;
    Due timer = timer_of(table_->key(slot));
    table_->erase(slot);
    return timer;
  }

 private:
  static Due timer_of(const RowKey& entry) {
    Due timer{entry.hash, std::string(entry.bytes.substr(0, entry.bytes.size() - sizeof(std::int64_t)))};
    std::memcpy(&timer.time, entry.bytes.data() + timer.key.size(), sizeof timer.time);
    return timer;
  }
  RowKey entry_of(const RowKey& key, std::int64_t time) {
    bytes_.assign(key.bytes).append(reinterpret_cast<const char*>(&time), sizeof time);
    return key_in(key.hash, bytes_);
  }

  RowTable* table_ = nullptr;
  SlotTimers due_;
  std::string bytes_;
};

}  // namespace weir::rows
