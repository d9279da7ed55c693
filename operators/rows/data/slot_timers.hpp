// Timers for the entries of a RowTable, such as a window's end, a row's time or the end of a TTL. A slot has at most one timer. Timers are
// not checkpointed: the entry holds the data from which its time is derived, and the hooks of RowTable::Options set and cancel it during a
// restore. Timers for the same time fire in the order in which they were set. Not thread-safe.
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
  /// Sets or replaces the slot's timer, in milliseconds of any clock.
  void set(Slot slot, std::int64_t time);
  void cancel(Slot slot);
  std::optional<std::int64_t> time_of(Slot slot) const;

  /// For entries on disk the result is only a lower bound.
  std::optional<std::int64_t> earliest() { return table_ == nullptr ? earliest_in_memory() : earliest_due(earliest_in_memory(), *table_); }

  /// Declares that the table may spill to disk, with these times as the due times of its pages. The table must outlive this object.
  void follow(const RowTable& table) { table_ = &table; }
  /// Loads some entries from disk that may be due at or before `time`, unless a timer in memory comes first. Returns true if it loaded any.
  /// take_due() returns only timers of entries in memory.
  bool wake_some(std::int64_t time);
  /// Removes the earliest timer and returns its slot, if it is at or before `time`. Otherwise returns kNoSlot.
  Slot take_due(std::int64_t time);

 private:
  struct Timer {
    std::int64_t time = 0;
    bool set = false;
  };
  /// The slots of one time. A slot whose timer changes is not removed, but skipped later.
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
  std::size_t set_ = 0;     // the number of timers that are set
  std::size_t listed_ = 0;  // the number of slots in buckets, including outdated ones
};

}  // namespace weir::rows
