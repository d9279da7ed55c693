// A RowTable on disk pages the rows of a key as a whole, so its operator moves a key with many rows here. Such a large key has a small head
// in a paged table, and its rows are single entries of an OverflowTable, ordered by a position that the operator chooses.
//
//   heads := key -> head                                 a struct of the operator
//   rows  := hash position key key-bytes -> value        the hash of 8 bytes and key-bytes of 4, big-endian; no value is empty
//
// With state in memory there are no large keys. The heads of a checkpoint are then ignored, and the operator moves the restored rows back
// into its own table. Not thread-safe.
#pragma once

#include <functional>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <weir/rows/slot_timers.hpp>

namespace weir {
class OverflowTable;
class RestoredOverflow;
}  // namespace weir

namespace weir::rows {

class LargeKeys {
 public:
  struct Options {
    std::function<RowTable::Due(std::string_view head)> due = {};  // when take_due() should return the key
    std::string form = {};                                         // as in RowTable::OnDisk
    bool is_unused = false;                                        // treats the rows as with state in memory
  };
  /// Returns false to end a scan. The arguments are valid only during the call.
  using Visit = std::function<bool(std::string_view position, std::string_view value)>;

  /// Declares the tables for the large keys of `table`. The state must not be used after this object is destroyed.
  LargeKeys(OperatorState& state, const std::string& table, Options options);
  LargeKeys(const LargeKeys&) = delete;
  LargeKeys& operator=(const LargeKeys&) = delete;

  static std::string name_of_heads(const std::string& table);
  static constexpr std::size_t kPositionOffset = sizeof(std::uint64_t);  // in the key of a stored row

  // Keys. A slot is valid during the operator's call.
  bool may_have_keys() const { return heads_ != nullptr && (heads_->size() > 0 || heads_->is_on_disk()); }
  void fetch(std::span<const RowKey> keys) const {
    if (heads_ != nullptr) heads_->fetch_all(keys);
  }
  /// Returns kNoSlot if the key is not large.
  Slot find(const RowKey& key) const { return may_have_keys() ? heads_->find(key) : kNoSlot; }
  /// The caller must then set the head.
  Slot add(const RowKey& key) { return heads_->find_or_add(key).first; }
  RowKey key(Slot large) const { return heads_->key(large); }
  template <class Head>
  Head head(Slot large) const {
    return struct_in<Head>(heads_->value(large));
  }
  template <class Head>
  void set_head(Slot large, const Head& head) {
    assign_head(large, {reinterpret_cast<const char*>(&head), sizeof head});
  }
  /// For heads of variable size. `head` must not point into the stored one.
  std::string_view head_bytes(Slot large) const { return heads_->value(large); }
  void assign_head(Slot large, std::string_view head);
  /// Removes a key that has no rows left.
  void remove(Slot large);
  void remove_with_rows(Slot large);

  /// A lower bound for the times at which keys are due.
  std::optional<std::int64_t> earliest() { return timers_.earliest(); }
  bool is_due(std::int64_t time) {
    const std::optional<std::int64_t> first = earliest();
    return first && *first <= time;
  }
  /// Returns a key that is due at `time`, whose head the caller must set or remove. The result may be kNoSlot although is_due(),
  /// and the caller should then try again.
  Slot take_due(std::int64_t time);

  // Rows.
  struct Place {
    Slot large = kNoSlot;
    std::string_view position;
  };
  /// The value of an absent row is empty. The results are valid until the next lookup.
  std::string_view find_row(const Place& place) { return find_rows({&place, 1}).front(); }
  std::span<const std::string> find_rows(std::span<const Place> places);
  void put_row(const Place& place, std::string_view value);
  void erase_row(const Place& place) { put_row(place, {}); }
  /// Visits the key's rows from this position on. They come in order if no position is a prefix of another. `visit` may change rows.
  void scan(const Place& first, const Visit& visit) { scan(first, 0, visit); }
  /// The same for the rows whose positions start with the first `prefix_bytes` of this one.
  void scan(const Place& first, std::size_t prefix_bytes, const Visit& visit);

  // Restored rows, with state in memory.
  using VisitRestored = std::function<void(const RowKey& key, std::string_view position, std::string_view value)>;
  bool has_restored_rows() const;
  void for_each_restored(const VisitRestored& visit) const;
  /// Also forgets the rows. Call it before the operator's first use of its table, but not while further rounds of a restore may follow.
  void take_restored(const VisitRestored& visit);

  template <class Struct>
  static Struct struct_in(std::string_view bytes) {
    return stored_as<Struct>(bytes, "the state of a key with many rows is corrupt");
  }

 private:
  void schedule(Slot large, std::string_view head);
  void append_stored_key(const Place& place, std::string& out) const;

  Options options_;
  RowTable* heads_ = nullptr;             // null with state in memory
  OverflowTable* rows_ = nullptr;         // the same
  RestoredOverflow* restored_ = nullptr;  // null otherwise
  SlotTimers timers_;

  // Scratch space.
  std::string key_bytes_;
  std::vector<std::size_t> key_ends_;
  std::vector<std::string_view> keys_;
  std::vector<std::string> values_;
};

}  // namespace weir::rows
