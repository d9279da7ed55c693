// Keyed state at memory speed that can still be snapshotted without stopping. Copy on write is per entry: the first change
// to an entry that is frozen but not yet written writes it out first, so a freeze costs nothing by itself and the pause is
// one entry long.
//
//   EntrySlots   the entries, where they never move      entry_slots.hpp
//   SlotMarks    what a snapshot needs of each           slot_marks.hpp
//   SnapshotRows what has been written out and erased    snapshot_rows.hpp
//
// References into a table stay valid until their entry is erased. Ask again after a barrier: an entry may be
// changed only through edit(), which is what makes the copy. Of a table that may go to disk (hot_table.hpp) they hold within one call of
// its operator. One thread.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include <weir/state/entry_slots.hpp>
#include <weir/state/hot_table.hpp>
#include <weir/state/page_slots.hpp>
#include <weir/state/scoped.hpp>
#include <weir/state/snapshot_rows.hpp>
#include <weir/state/table.hpp>

namespace weir {

template <Key K, Record V>
class StateTable final : public HotTable {
 public:
  using Entry = typename EntrySlots<K, V>::Entry;
  using Tracking = SlotMarks::Tracking;
  using HotTable::fetch;

  StateTable(std::string name, KeyOwnership ownership, Tracking tracking)
      : rows_(std::move(name)), ownership_(ownership), slots_(tracking) {}

  std::size_t size() const { return slots_.size(); }

  /// Prepares the look-ups of a batch. Each lookup has `hash`, and gets `slot`. What is looked up may be changed in between.
  template <class Lookups>
  void locate(Lookups&& lookups) const {
    fetch_all(lookups);
    slots_.locate(lookups);
  }

  const V* find(const K& key) const { return find(key, hash_of(key)); }
  const V* find(const K& key, std::uint64_t hash) const {
    fetch(key, hash);
    const auto slot = slots_.find(key, hash);
    return slot == SlotIndex::kNone ? nullptr : &slots_.at(slot).value;
  }
  /// For a look-up that was prepared.
  const V* find(const K& key, const Lookup& lookup) const {
    return slots_.holds(lookup.slot, key) ? &slots_.at(lookup.slot).value : find(key, lookup.hash);
  }

  /// The value to change; nullptr when there is none.
  V* edit_existing(const K& key) {
    const std::uint64_t hash = hash_of(key);
    fetch(key, hash);
    const auto slot = slots_.find(key, hash);
    if (slot == SlotIndex::kNone) return nullptr;
    touch(slot);
    return &slots_.at(slot).value;
  }

  /// The value to change, made by default when there is none.
  V& edit(const K& key) { return edit(key, hash_of(key)); }
  V& edit(const K& key, std::uint64_t hash) {
    fetch(key, hash);
    return slots_.at(find_or_add(key, hash).first).value;
  }
  /// The same for a look-up that was prepared.
  V& edit(const K& key, const Lookup& lookup) {
    if (!slots_.holds(lookup.slot, key)) [[unlikely]] return edit(key, lookup.hash);
    V& value = slots_.at(lookup.slot).value;  // first, while its address is at hand
    touch(lookup.slot);
    return value;
  }

  /// Makes an entry by default, unless there is one. Returns whether it has.
  bool add(const K& key) {
    const std::uint64_t hash = hash_of(key);
    fetch(key, hash);
    return find_or_add(key, hash).second;
  }

  void put(const K& key, V value) { edit(key) = std::move(value); }

  /// Whether there was something to erase.
  bool erase(const K& key) { return erase(key, hash_of(key)); }
  bool erase(const K& key, std::uint64_t hash) {
    fetch(key, hash);
    return erase_in_memory(key, hash);
  }

  /// Looks at up to `budget` places from `cursor` on and erases the entries for which unwanted(key, value) holds. Returns
  /// where to go on, or 0 when all have been looked at. `unwanted` must not change the table.
  template <class Unwanted>
  std::uint32_t erase_some(std::uint32_t cursor, std::size_t budget, Unwanted&& unwanted) {
    const std::uint32_t end = slots_.marks().size();
    for (; budget > 0 && cursor < end; --budget, ++cursor) {
      if (!slots_.marks().live(cursor)) continue;
      const Entry& entry = std::as_const(slots_).at(cursor);
      if (unwanted(entry.key, entry.value)) erase_slot(hash_of(entry.key), cursor);
    }
    return cursor < end ? cursor : 0;
  }

  /// Calls visit(key, value) for every entry, in no particular order. The visitor must not change the table.
  template <class Visitor>
  void for_each(Visitor&& visit) const {
    slots_.for_each([&](const Entry& entry) { visit(entry.key, entry.value); });
  }

  /// The same, and also for every entry that is restored later: for what an operator builds from its state.
  void follow(std::function<void(const K&, const V&)> visit) {
    for_each(visit);
    follower_ = std::move(visit);
  }

  // On disk.

  /// Calls visit(key, value) for the entries of a page in memory; with PageBy::Group, oldest first. The visitor must not change the table.
  template <class Visitor>
  void for_each_in(PageId page, Visitor&& visit) const {
    for (const std::uint32_t slot : slots_in(page)) visit(slots_.at(slot).key, slots_.at(slot).value);
  }

  /// As erase_some(), in about `budget` pages that are due.
  template <class Unwanted>
  void erase_due(DueLane lane, std::int64_t until, std::size_t budget, Unwanted&& unwanted) {
    each_woken(lane, until, budget, [&](PageId page) {
      for (const std::uint32_t slot : slots_in(page)) {
        const Entry& entry = std::as_const(slots_).at(slot);
        if (unwanted(entry.key, entry.value)) erase_slot(hash_of(entry.key), slot);
      }
    });
  }

  using DuesOf = std::function<Dues(const K&, const V&)>;
  /// Before there are entries. `when_flushed` is for dues that depend on more than the entry: it goes by how things were at the last settle.
  void page_by(PageBy by, DuesOf dues, DuesOf when_flushed = {}) {
    paging.by = by;
    paging.has_dues = static_cast<bool>(dues);
    flushed_dues_ = when_flushed ? std::move(when_flushed) : dues;
    dues_ = std::move(dues);
    if (by != PageBy::Key) groups_ = std::make_unique<PageSlots>();
  }

  void page_through(Pager& pager) override {
    use(pager);
    slots_.marks().rules().begin_tracking();
  }

  void load(const StateChunk& chunk) override {
    const SnapshotMarks::Loading loading(slots_.marks().rules());
    restore(chunk);
  }

  bool evict(PageId page) override {
    const std::vector<std::uint32_t>& slots = slots_in(page);
    for (const std::uint32_t slot : slots) {
      if (!slots_.marks().clean(slot)) return false;
    }
    for (const std::uint32_t slot : slots) remove(groups_ ? hash_of(slots_.at(slot).key) : page, slot);
    return true;
  }

  std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const override {
    return rows_.erased_hashes(skipped, [this](const K& key) { return groups_ ? group_hash(key) : hash_of(key); });
  }

  Dues dues_of(PageId page) override {
    Dues dues;
    for_each_in(page, [&](const K& key, const V& value) { dues.add(dues_(key, value)); });
    return dues;
  }

  std::vector<Dues> dues_of_rows(const StateChunk& chunk) const override {
    std::vector<Dues> dues;
    read(chunk, [&](const K& key, V& value) { dues.push_back(flushed_dues_(key, value)); }, {});
    return dues;
  }

  std::size_t held_bytes() override {
    SlotMarks& marks = slots_.marks();
    if constexpr (!std::is_trivially_copyable_v<Entry>) {
      owned_.take(marks.size(), [&](std::uint32_t slot) {
        if (marks.live(slot)) owned_.add(heap_bytes(slots_.at(slot).key) + heap_bytes(slots_.at(slot).value), size());
      });
    }
    const std::size_t beside = (groups_ ? PageSlots::kBytesPerSlot : 0) + (paging.has_dues ? 2 * (sizeof(K) + sizeof(DueAt)) : 0);
    return size() * (sizeof(Entry) + SlotIndex::kBytesPerSlot + owned_.mean_bytes() + beside) + marks.rules().changes_bytes() +
           rows_.erased_bytes();
  }

  void freeze(SnapshotMode mode) override {
    SlotMarks& marks = slots_.marks();
    WEIR_CHECK(marks.tracking(), "a table without tracking cannot be frozen:", rows_.table());
    WEIR_CHECK(!marks.writing(), "a table was frozen before its last snapshot was written:", rows_.table());
    marks.freeze(mode);
    rows_.freeze(mode);
  }

  bool write_some(std::size_t budget, const ChunkSink& sink) override {
    SlotMarks& marks = slots_.marks();
    if (!marks.writing()) return true;
    const auto next = [&] {
      slots_.prefetch_for_snapshot();
      const std::uint32_t slot = marks.next();
      if (marks.pending(slot)) write_out(slot);
    };
    const bool done = rows_.write_some(budget, [&] { return marks.left(); }, next, sink);
    if (done) marks.finish();
    return done;
  }

  void discard() override {
    if (!slots_.marks().writing()) return;
    slots_.marks().discard();
    rows_.discard();
  }

  void restore(const StateChunk& chunk) override {
    const auto put = [this](const K& key, V& value) {
      if (!ownership_.owns(group_hash(key))) return;
      const std::uint32_t slot = find_or_add(key, hash_of(key)).first;
      slots_.at(slot).value = std::move(value);
      slots_.marks().restored(slot);
      if (follower_) follower_(key, slots_.at(slot).value);
    };
    read(chunk, put, [this](const K& key) { erase_in_memory(key, hash_of(key)); });
  }

  std::string row_schema() const override { return rows_.schema(); }

  std::size_t memory_bytes() const override { return slots_.memory_bytes(); }

  /// Drops everything, unrecorded: only for a table that no snapshot has seen.
  void clear() { slots_.clear(); }

 private:
  void fetch(const K& key, std::uint64_t hash) const {
    if (is_on_disk()) [[unlikely]]
      HotTable::fetch(groups_ ? group_hash(key) : hash);
  }

  /// Through functions, so that a job compiles the reading of its rows once.
  void read(const StateChunk& chunk, const std::function<void(const K&, V&)>& put, const std::function<void(const K&)>& forget) const {
    rows_.read(chunk, [&](const K& key, V value) { put(key, value); }, forget);
  }

  /// Valid until the next call.
  const std::vector<std::uint32_t>& slots_in(PageId page) const {
    if (!groups_) {
      slots_.find_all(page, found_);
      return found_;
    }
    groups_->find_all(page, found_);
    std::erase_if(found_, [&](std::uint32_t slot) { return group_hash(slots_.at(slot).key) != page; });
    return found_;
  }

  /// The slot to change, and whether that made it.
  [[gnu::always_inline]] std::pair<std::uint32_t, bool> find_or_add(const K& key, std::uint64_t hash) {
    const auto found = slots_.find_or_add(key, hash);
    if (!found.second) touch(found.first);
    else if (groups_) [[unlikely]] groups_->add(group_hash(key), found.first);
    return found;
  }

  bool erase_in_memory(const K& key, std::uint64_t hash) {
    const auto slot = slots_.find(key, hash);
    if (slot == SlotIndex::kNone) return false;
    erase_slot(hash, slot);
    return true;
  }

  K remove(std::uint64_t hash, std::uint32_t slot) {
    if (groups_) [[unlikely]]
      groups_->remove(group_hash(slots_.at(slot).key), slot);
    return slots_.remove(hash, slot);
  }

  void erase_slot(std::uint64_t hash, std::uint32_t slot) {
    if (slots_.marks().pending(slot)) write_out(slot);
    const bool stored = slots_.marks().stored(slot);
    K key = remove(hash, slot);
    if (stored) rows_.erased(std::move(key));
  }

  /// Before a change: keeps what the snapshot in progress needs and notes the entry for the next one.
  void touch(std::uint32_t slot) {
    SlotMarks& marks = slots_.marks();
    if (marks.settled(slot)) [[likely]] return;
    if (marks.pending(slot)) write_out(slot);
    marks.dirty(slot);
  }

  void write_out(std::uint32_t slot) {
    const Entry& entry = slots_.at(slot);
    rows_.add(entry.key, entry.value);
    slots_.marks().written(slot);
  }

  SnapshotRows<K, V> rows_;
  KeyOwnership ownership_;
  EntrySlots<K, V> slots_;
  std::function<void(const K&, const V&)> follower_;
  DuesOf dues_;
  DuesOf flushed_dues_;
  std::unique_ptr<PageSlots> groups_;  // with PageBy::Group
  mutable std::vector<std::uint32_t> found_;
  HeapSample owned_;
};

}  // namespace weir
