// The rows that one side of a join keeps where they, or their partners, may be taken back. Each different row is an entry of a RowTable,
// so taking one back is one look-up, and a checkpoint has only the rows that changed, however many their key has. The entries of a key
// are linked beside the table, oldest first.
//
//   key   := the join's key, the row
//   value := count, partners, end of its life: int64 each; the lower half of the hash of the join's key: uint32; 4 zeros
//
// One thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/row_bucket.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

class CountedRows {
 public:
  static constexpr std::size_t kDeadlineOffset = 2 * sizeof(std::int64_t);  // bytes, in a value

  /// Declares its table. The state must not be used once this is gone.
  CountedRows(OperatorState& state, const std::string& name);
  CountedRows(const CountedRows&) = delete;
  CountedRows& operator=(const CountedRows&) = delete;

  struct Change {
    Sign sign = 1;
    std::int64_t partners = 0;         // that the row has now
    std::int64_t until = kLatestTime;  // its deadline: see stored_deadlines.hpp
  };
  /// Adds a row or takes one back. True if it is the first such row, or was the last. Taking back what is not there does nothing.
  bool change(const RowKey& key, std::string_view row, const Change& change);

  /// As in RowBucket. What is found stays valid until change() or expire().
  void prepare(std::span<const RowKey> keys) const;
  void find(const RowKey& key, std::uint32_t probe, Partners& found) const;
  std::optional<Partner> find_row(const RowKey& key, std::string_view row);
  /// How many such rows there are.
  std::int64_t count_of(const Partner& partner) const { return read(*table_, partner.number).count; }
  /// The row gets a partner, or loses one. Returns how many it had before.
  std::int64_t count_partner(const Partner& partner, Sign sign);

  const HotTable& table() const { return *table_; }
  /// Loads some rows from disk whose life has ended.
  void wake_expired(std::int64_t now) { ends_.wake_some(now); }
  /// Erases up to `most` rows in memory whose life has ended. Returns when the next one's does.
  std::optional<std::int64_t> expire(std::int64_t now, std::size_t most);

 private:
  struct Value {
    std::int64_t count = 0;
    std::int64_t partners = 0;
    std::int64_t until = kLatestTime;
    std::uint32_t key_hash = 0;
    std::uint32_t zeros = 0;
  };
  /// In a ring.
  struct Links {
    Slot earlier = kNoSlot;
    Slot later = kNoSlot;
  };

  static Value read(std::string_view bytes);
  static Value read(const RowTable& table, Slot slot) { return read(table.value(slot)); }
  void write(Slot slot, const Value& value);
  void link(Slot slot, const Value& value);
  void unlink(Slot slot, const Value& value);

  SlotIndex oldest_;  // by the hash of the join's key
  std::vector<Links> links_;
  SlotTimers ends_;
  std::string key_;  // of the entry at hand
  RowTable* table_ = nullptr;
};

}  // namespace weir::rows
