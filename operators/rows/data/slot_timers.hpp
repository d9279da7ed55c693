// When the entries of a RowTable are due: a window's end, a row's time, the end of a time to live. A slot has one time at the most.
// Timers are not stored: the entry holds what its time follows from, and RowTable::Options sets and cancels it on a restore.
// Slots that are due at the same time come in the order in which they were set. One thread.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <vector>

#include <weir/operators/wake_first.hpp>
#include <weir/rows/row_table.hpp>

namespace weir::rows {

class SlotTimers {
 public:
  /// Replaces the slot's time. In milliseconds of any clock.
  void set(Slot slot, std::int64_t time);
  void cancel(Slot slot);
  std::optional<std::int64_t> time_of(Slot slot) const;

  /// Of entries on disk, only that none is due before.
  std::optional<std::int64_t> earliest() { return table_ == nullptr ? earliest_in_memory() : earliest_due(earliest_in_memory(), *table_); }

  /// The table may go to disk, with these times as its dues. Borrows it.
  void follow(const RowTable& table) { table_ = &table; }
  /// Loads some entries that may be due at `time` or before, unless one in memory is first. Returns whether it has. take_due() takes only
  /// timers of entries in memory.
  bool wake_some(std::int64_t time);
  /// Takes the timer that is due first, if that is at or before `time`; otherwise returns kNoSlot.
  Slot take_due(std::int64_t time);

 private:
  struct Timer {
    std::int64_t time = 0;
    bool set = false;
  };
  /// Slots stay in it when their time changes, and are passed over then.
  struct Bucket {
    std::vector<Slot> slots;
    std::size_t taken = 0;
  };

  bool is_due_at(Slot slot, std::int64_t time) const { return timers_[slot].set && timers_[slot].time == time; }
  std::optional<std::int64_t> earliest_in_memory();
  void drop_outdated();

  const RowTable* table_ = nullptr;
  std::vector<Timer> timers_;  // by slot
  std::map<std::int64_t, Bucket> buckets_;
  std::size_t set_ = 0;     // timers
  std::size_t listed_ = 0;  // slots in buckets
};

}  // namespace weir::rows
