// One value per key, in the key's row. Stored like a StateTable of StateKey; what that says of references and of snapshots
// holds here too.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include <weir/state/hot_table.hpp>
#include <weir/state/key_rows.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir {

template <class V>
class ValueTable final : public HotTable {
 public:
  ValueTable(std::string name, const StateScope& scope, std::shared_ptr<KeyRows> rows)
      : rows_(std::move(rows)), part_(rows_->declare<V>()), marks_(scope), stored_(std::move(name)), ownership_(scope.ownership) {}

  /// The current key's; nullptr when there is none.
  const V* find() const {
    const KeyRows::Row row = rows_->current();
    return row && row.has(part_) ? &row.get(part_) : nullptr;
  }
  /// The current key's to change, made by default when there is none.
  V& edit() {
    const KeyRows::Row row = rows_->make_current();
    if (!marks_.settled(row.mark(part_))) [[unlikely]]
      touch(rows_->current_slot());
    return row.get(part_);
  }
  /// The current key's.
  void erase() {
    if (find() != nullptr) erase(rows_->current_slot());
  }

  /// Looks at up to `budget` keys from `cursor` on and erases the values for which unwanted(value) holds. Returns where to go
  /// on, or 0 when all have been looked at.
  template <class Unwanted>
  std::uint32_t erase_some(std::uint32_t cursor, std::size_t budget, Unwanted&& unwanted) {
    const std::uint32_t end = rows_->slots();
    for (; budget > 0 && cursor < end; --budget, ++cursor) {
      const KeyRows::Row row = rows_->row(cursor);
      if (row.has(part_) && unwanted(std::as_const(row.get(part_)))) erase(cursor);
    }
    return cursor < end ? cursor : 0;
  }

  /// The same on disk, of values that have expired by a time.
  void erase_expired_on_disk(std::int64_t now_ms, std::size_t budget) {
    each_woken(kByClock, now_ms, budget, [&](PageId page) {
      for (const std::uint32_t slot : rows_->slots_of(page)) {
        const KeyRows::Row row = rows_->row(slot);
        if (row.has(part_) && expires_ms(row.get(part_)) <= now_ms) erase(slot);
      }
    });
  }

  void page_through(Pager& pager) override {
    use(pager);
    marks_.begin_tracking();
  }

  void load(const StateChunk& chunk) override {
    const SnapshotMarks::Loading loading(marks_);
    restore(chunk);
  }

  bool evict(PageId page) override {
    const std::vector<std::uint32_t>& slots = rows_->slots_of(page);
    for (const std::uint32_t slot : slots) {
      if (!SnapshotMarks::clean(rows_->row(slot).mark(part_))) return false;
    }
    for (const std::uint32_t slot : slots) {
      if (rows_->row(slot).has(part_)) remove(slot);
    }
    return true;
  }

  std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const override {
    return stored_.erased_hashes(skipped, [](const StateKey& key) { return key.group; });
  }

  Dues dues_of(PageId page) override {
    Dues dues;
    for (const std::uint32_t slot : rows_->slots_of(page)) {
      if (const KeyRows::Row row = rows_->row(slot); row.has(part_)) dues.add(expiry_at(expires_ms(row.get(part_))));
    }
    return dues;
  }
  std::vector<Dues> dues_of_rows(const StateChunk& chunk) const override { return expiry_of_rows(chunk); }

  std::size_t held_bytes() override {
    sample_.take(rows_->slots(), [&](std::uint32_t slot) {
      if (const KeyRows::Row row = rows_->row(slot); row.has(part_))
        sample_.add(rows_->bytes_per_part(slot) + heap_bytes(row.get(part_)), size_);
    });
    return size_ * std::max(sizeof(V), sample_.mean_bytes()) + marks_.changes_bytes() + stored_.erased_bytes();
  }

  void freeze(SnapshotMode mode) override {
    marks_.freeze(mode, rows_->slots());
    stored_.freeze(mode);
  }

  bool write_some(std::size_t budget, const ChunkSink& sink) override {
    if (!marks_.writing()) return true;
    const auto next = [this] {
      const std::uint32_t slot = marks_.next();
      if (marks_.pending(rows_->row(slot).mark(part_))) write_out(slot);
    };
    const bool done = stored_.write_some(
        budget, [this] { return marks_.left(); }, next, sink);
    if (done) marks_.finish();
    return done;
  }

  void discard() override {
    if (!marks_.writing()) return;
    marks_.discard([this](std::uint32_t slot) -> Mark& { return rows_->row(slot).mark(part_); });
    stored_.discard();
  }

  void restore(const StateChunk& chunk) override {
    const auto put = [this](const StateKey& key, V value) {
      if (!ownership_.owns(key.group)) return;
      const std::uint32_t slot = rows_->find_or_add(key);
      touch(slot);
      rows_->row(slot).get(part_) = std::move(value);
      marks_.restored(rows_->row(slot).mark(part_));
    };
    const auto forget = [this](const StateKey& key) {
      const std::uint32_t slot = rows_->find(key);
      if (slot != KeyRows::kNone && rows_->row(slot).has(part_)) erase(slot);
    };
    stored_.read(chunk, put, forget);
  }

  std::string row_schema() const override { return stored_.schema(); }

  std::size_t memory_bytes() const override { return rows_->memory_bytes(part_) + marks_.memory_bytes(); }

 private:
  static std::int64_t expires_ms(const V& value) {
    if constexpr (requires { value.expires_ms; }) return value.expires_ms;
    else return std::numeric_limits<std::int64_t>::max();
  }

  /// Before a change: keeps what the snapshot in progress needs and notes the value for the next one. Makes it if need be.
  void touch(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    Mark& mark = row.mark(part_);
    if (!row.has(part_)) {
      std::construct_at(&row.get(part_));
      marks_.add(mark, slot);
      ++size_;
    } else if (!marks_.settled(mark)) {
      if (marks_.pending(mark)) write_out(slot);
      marks_.dirty(mark, slot);
    }
  }

  void erase(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    if (marks_.pending(row.mark(part_))) write_out(slot);
    if (SnapshotMarks::stored(row.mark(part_))) stored_.erased(rows_->key(slot));
    remove(slot);
  }

  void remove(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    --size_;
    std::destroy_at(&row.get(part_));
    row.mark(part_) = 0;
    rows_->part_gone(slot);
  }

  void write_out(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    stored_.add(rows_->key(slot), row.get(part_));
    marks_.written(row.mark(part_));
  }

  std::shared_ptr<KeyRows> rows_;  // shared by the tables of one function and its KeyedState
  KeyRows::Part<V> part_;
  SnapshotMarks marks_;
  SnapshotRows<StateKey, V> stored_;
  KeyOwnership ownership_;
  std::size_t size_ = 0;
  HeapSample sample_;
};

}  // namespace weir
