// The rows that one side of a join stores if they, or their matches, can be retracted. Each distinct row is one entry of a RowTable. A
// retraction is therefore a single lookup, and a checkpoint contains only the rows that changed, however many rows their key has. The
// entries of a join key are linked in memory, oldest first. On disk they form one page, until the key becomes large
// (large_counted_keys.hpp).
//
//   key   := the join's key, the row
//   value := count, matches, expiry time: int64 each; the lower half of the hash of the join's key: uint32; 4 zeros
//
// Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include <weir/rows/current_rows.hpp>
#include <weir/rows/join_input.hpp>
#include <weir/rows/large_counted_keys.hpp>
#include <weir/rows/row_bucket.hpp>
#include <weir/rows/slot_rings.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

class CountedRows {
 public:
  static constexpr std::size_t kDeadlineOffset = 2 * sizeof(std::int64_t);  // the byte offset within a value

  struct Options {
    bool may_spill;
    /// For further indexes in memory: an entry with this key has been added (+1), or is about to be removed (-1).
    std::function<void(Slot, std::string_view key, Sign)> on_change;
  };

  /// Declares its table. The state must not be used after this object is destroyed.
  CountedRows(OperatorState& state, const std::string& name, Options options = {true, {}});
  CountedRows(const CountedRows&) = delete;
  CountedRows& operator=(const CountedRows&) = delete;

  struct Change {
    Sign sign = 1;
    std::int64_t matches = 0;          // the number of matches that the row has now
    std::int64_t until = kLatestTime;  // its expiry time; see stored_deadlines.hpp
  };
  /// Adds or retracts a row of the input. Returns true if it is the first copy of that row, or was the last. Retracting an absent row has no
  /// effect.
  bool change(JoinInput& input, std::size_t row, const Change& change);
  bool change(const RowKey& key, std::string_view row, const Change& change);
  bool contains(const RowKey& key, std::string_view row);
  bool has_key(const RowKey& key);
  /// Computes the keys of a range of the input's rows, and prefetches their entries. Until the next call, only these rows may be changed.
  void prepare_changes(JoinInput& input, std::size_t first, std::size_t end);

  /// As in RowBucket. The results stay valid until change() or expire().
  void prepare(std::span<const RowKey> keys) const;
  void find(const RowKey& key, std::uint32_t probe, JoinMatches& found);
  /// As in JoinLog.
  ProbedRows* probed() { return may_page_ ? &large_.probed() : nullptr; }
  /// These two as in SideState.
  bool has_spilled() const { return table_->is_on_disk() || large_.keys().may_have_keys(); }
  std::optional<JoinMatch> find_again(const RowKey& key, Slot slot) const;
  /// The slot of the row in the last change(), unless rows have spilled.
  Slot changed_slot() const { return changed_slot_; }
  /// The same for a row of a large key.
  std::string_view changed_position() const { return large_.changed_position(); }
  /// The key must have been fetched. Returns kNoSlot if its rows stay in the table.
  Slot find_or_make_large(const RowKey& key);
  /// Returns the number of copies of the row.
  std::int64_t count_of(const JoinMatch& match) const {
    return ProbedRows::is_source_of(match) ? large_.counts_of(match).count : read(*table_, match.number).count;
  }
  std::int64_t until_of(const JoinMatch& match) const {
    return ProbedRows::is_source_of(match) ? large_.counts_of(match).until : read(*table_, match.number).until;
  }
  std::int64_t matches_of(const JoinMatch& match) const {
    return ProbedRows::is_source_of(match) ? large_.counts_of(match).matches : read(*table_, match.number).matches;
  }
  /// Adds a match to the row's count, or removes one. Returns the previous count.
  std::int64_t count_match(const JoinMatch& match, Sign sign);

  /// Loads the rows of these keys from disk together.
  void fetch(std::span<const RowKey> keys);
  /// With state in memory, inserts the restored rows of large keys. Call it before the first use of the rows, and before a snapshot.
  void take_restored();
  /// Loads some expired rows from disk.
  void wake_expired(std::int64_t now) { ends_.wake_some(now); }
  /// Erases up to `most` expired rows in memory. Returns when the next row expires.
  std::optional<std::int64_t> expire(std::int64_t now, std::size_t most);

  const RowTable& table() const { return *table_; }
  /// Erases all copies of a row.
  void erase(Slot slot);

  /// As in CurrentRows, with the key before each row.
  std::size_t places() const { return table_->slots(); }
  CurrentRow row_at(std::size_t place) const {
    const auto slot = static_cast<Slot>(place);
    return table_->is_live(slot) ? CurrentRow{std::string(table_->key(slot).bytes), read(*table_, slot).count} : CurrentRow();
  }

 private:
  struct Value {
    std::int64_t count = 0;
    std::int64_t matches = 0;
    std::int64_t until = kLatestTime;
    std::uint32_t key_hash = 0;
    std::uint32_t zeros = 0;
  };

  static Value read(std::string_view bytes);
  static Value read(const RowTable& table, Slot slot) { return read(table.value(slot)); }
  void link(const RowTable& table, Slot slot);
  void unlink(const RowTable& table, Slot slot);
  bool change_entry(const RowKey& whole, std::uint64_t key_hash, const Change& change);
  void find_in_table(const RowKey& key, std::uint32_t probe, JoinMatches& found) const;

  Options options_;
  SlotRings by_key_;
  SlotTimers ends_;
  std::string key_;  // scratch space for the current entry's key
  RowTable* table_ = nullptr;
  Slot changed_slot_ = kNoSlot;
  bool may_page_;
  LargeCountedKeys large_;
  JoinMatches in_page_;  // scratch space

  // The keys of the entries for the input's rows from `first_prepared_` on, or none.
  std::size_t first_prepared_ = 0;
  std::vector<RowKey> prepared_;
  std::string prepared_bytes_;
  std::vector<std::size_t> prepared_ends_;
};

}  // namespace weir::rows
