// Many entries per key: the elements of a list, the entries of a map. They are in a chain that hangs off the key's row, and each
// is stored by itself, as by a StateTable of (key, scope): a change costs, in time and in the next checkpoint, the entry and
// not the chain. What state_table.hpp says of references and of snapshots holds here too.
//
// A Head is the row's part: an EntryChain, `entries`, and what else finds an entry.
//
//   Entry; Scope, Stored                   what is in the chain, and what it is stored as
//   scope_of(place), stored_of(entry)
//   remove(place)                          takes an entry out of the chain
//   tidy(gone)                             may then drop blocks, and calls gone(block) for each; there is an entry left
//
// With state on disk, a key with many entries leaves this table: see large_collections.hpp.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <weir/state/any_entry.hpp>
#include <weir/state/collection_table.hpp>
#include <weir/state/entry_chain.hpp>
#include <weir/state/key_rows.hpp>
#include <weir/state/operator_state.hpp>
#include <weir/state/snapshot_rows.hpp>

namespace weir {

template <class Head>
class ChainTable : public CollectionTable {
 public:
  using Entry = typename Head::Entry;
  using Place = typename EntryChain<Entry>::Place;
  using LargeEntry = TypedEntry<typename Head::Scope, decltype(Head::Stored::value)>;

  static EntryType entry_type() { return {ChunkWriter<StoredKey, Stored>::schema, LargeEntry::make}; }

  ChainTable(std::string name, const StateScope& scope, std::shared_ptr<KeyRows> rows)
      : rows_(std::move(rows)),
        part_(rows_->template declare<Head>()),
        marks_(scope),
        stored_(std::move(name)),
        ownership_(scope.ownership) {}

  /// The current key's; nullptr when it has no entries.
  Head* find() const {
    const KeyRows::Row row = rows_->current();
    return row && row.has(part_) ? &row.get(part_) : nullptr;
  }
  /// The current key's, which gets an entry at once: added() is to be told of it.
  Head& make() {
    const KeyRows::Row row = rows_->make_current();
    return marks_.settled(row.mark(part_)) ? row.get(part_) : make(rows_->current_slot());
  }
  void added(Place place) {
    marks_.renew(place.mark());
    ++size_;
  }

  /// An entry of the current key to change.
  Entry& edit(Place place) {
    if (!marks_.settled(place.mark())) [[unlikely]]
      touch(rows_->current_slot(), place);
    return place.entry();
  }
  /// Erases the entries of the current key for which unwanted(entry) holds.
  template <class Unwanted>
  void erase_if(Unwanted&& unwanted) {
    const Head* const head = find();
    if (head == nullptr) return;
    const std::uint32_t slot = rows_->current_slot();
    head->entries.for_each([&](Place place) {
      if (unwanted(std::as_const(place.entry()))) remove(slot, place);
    });
    tidy(slot);
  }
  void erase(Place place) {
    const std::uint32_t slot = rows_->current_slot();
    remove(slot, place);
    tidy(slot);
  }

  /// Goes on through the entries of all keys, looks at about `budget` of them, and erases those for which unwanted(entry) holds.
  template <class Unwanted>
  void erase_some(std::size_t budget, Unwanted&& unwanted) {
    while (budget > 0) {
      if (swept_slot_ >= rows_->slots()) {
        swept_slot_ = 0;
        return;
      }
      const KeyRows::Row row = rows_->row(swept_slot_);
      Place place = row.has(part_) ? row.get(part_).entries.from(swept_number_) : Place();
      if (!place) {
        if (swept_number_ == 0) --budget;  // a key without entries
        swept_number_ = 0;
        ++swept_slot_;
        continue;
      }
      for (; budget > 0 && place.index < place.block->end(); ++place.index, --budget) {
        if (place.mark() != 0 && unwanted(std::as_const(place.entry()))) remove(swept_slot_, place);
      }
      swept_number_ = place.block->number(place.index);
      tidy(swept_slot_);
    }
  }

  /// Starts to load the ends of the chains of these keys. Always inline: see SlotIndex::prefetch().
  [[gnu::always_inline]] void prefetch(const std::vector<Lookup>& lookups) const {
    if (size_ < kCachedEntries) return;
    for (const Lookup& lookup : lookups) {
      if (const Head* const head = find(lookup)) head->entries.prefetch_blocks();
    }
    for (const Lookup& lookup : lookups) {
      if (const Head* const head = find(lookup)) head->entries.prefetch_entries();
    }
  }

  /// As erase_some(), on disk, of entries that have expired by a time.
  void erase_expired_on_disk(std::int64_t now_ms, std::size_t budget) {
    each_woken(kByClock, now_ms, budget, [&](PageId page) {
      for (const std::uint32_t slot : rows_->slots_of(page)) {
        if (!has(slot)) continue;
        rows_->row(slot).get(part_).entries.for_each([&](Place place) {
          if (Head::stored_of(place.entry()).expires_ms <= now_ms) remove(slot, place);
        });
        tidy(slot);
      }
    });
  }

  void page_through(Pager& pager) override {
    use(pager);
    marks_.begin_tracking();
  }

  void load(const StateChunk& chunk) override {
    const SnapshotMarks::Loading loading(marks_);
    this->restore(chunk);
    this->finish_restore();
    note_loaded(chunk);
  }

  ChainSize size_at(std::uint32_t slot) const override {
    const std::size_t entries = has(slot) ? rows_->row(slot).get(part_).entries.size() : 0;
    return {entries, entries * (sizeof(Entry) + owned_.mean_bytes())};
  }

  void take_entries(std::uint32_t slot, const ChunkSink& sink) override {
    ChunkWriter<StoredKey, Stored> taken;
    const auto& entries = rows_->row(slot).get(part_).entries;
    entries.for_each([&](Place place) {
      taken.add({rows_->key(slot), Head::scope_of(place)}, Head::stored_of(place.entry()));
      remove(slot, place);
      if (entries.size() == 0) taken.close();
      taken.send(stored_.table(), ChunkKind::Entries, sink);
    });
    tidy(slot);
  }

  bool evict(PageId page) override {
    const std::vector<std::uint32_t>& slots = rows_->slots_of(page);
    for (const std::uint32_t slot : slots) {
      if (!SnapshotMarks::clean(rows_->row(slot).mark(part_))) return false;
    }
    for (const std::uint32_t slot : slots) {
      if (!has(slot)) continue;
      take_all(slot, [](Place) {});
      rows_->part_gone(slot);
    }
    return true;
  }

  std::vector<std::uint64_t> erased_hashes(std::size_t skipped) const override {
    return stored_.erased_hashes(skipped, [](const StoredKey& key) { return key.key.group; });
  }

  Dues dues_of(PageId page) override {
    std::int64_t first = std::numeric_limits<std::int64_t>::max();
    for (const std::uint32_t slot : rows_->slots_of(page)) {
      if (!has(slot)) continue;
      rows_->row(slot).get(part_).entries.for_each(
          [&](Place place) { first = std::min(first, Head::stored_of(place.entry()).expires_ms); });
    }
    return expiry_at(first);
  }
  std::vector<Dues> dues_of_rows(const StateChunk& chunk) const override { return expiry_of_rows(chunk); }

  std::size_t held_bytes() override {
    constexpr std::size_t kBlockBytes = 96;  // a chain's first block, beside its entries
    owned_.take(rows_->slots(), [&](std::uint32_t slot) {
      if (!has(slot)) return;
      const Place place = rows_->row(slot).get(part_).entries.find_if([](const Entry&) { return true; });
      owned_.add(heap_bytes(Head::scope_of(place)) + heap_bytes(Head::stored_of(place.entry())), chains_);
      row_bytes_ = rows_->bytes_per_part(slot);
    });
    return chains_ * (row_bytes_ + kBlockBytes) + size_ * (sizeof(Entry) * 3 / 2 + owned_.mean_bytes()) + marks_.changes_bytes() +
           stored_.erased_bytes();
  }

  void freeze(SnapshotMode mode) override {
    before_freeze();
    marks_.freeze(mode, rows_->slots());
    stored_.freeze(mode);
  }

  bool write_some(std::size_t budget, const ChunkSink& sink) override {
    if (!marks_.writing()) return true;
    const auto next = [this] { look([this](Place place) { write_out(written_slot_, place); }); };
    const bool done = stored_.write_some(
        budget, [this] { return left(); }, next, sink);
    if (done) marks_.finish();
    return done;
  }

  void discard() override {
    if (!marks_.writing()) return;
    while (left()) look([this](Place place) { marks_.written(place.mark()); });
    marks_.finish();
    stored_.discard();
  }

  std::string row_schema() const override { return stored_.schema(); }

  std::size_t memory_bytes() const override {
    return rows_->memory_bytes(part_) + marks_.memory_bytes() + size_ * (sizeof(Entry) + sizeof(Mark));
  }

 protected:
  using StoredKey = Scoped<StateKey, typename Head::Scope>;
  using Stored = typename Head::Stored;

  KeyRows& rows() const { return *rows_; }
  bool has(std::uint32_t slot) const { return rows_->row(slot).has(part_); }
  bool owns(const StateKey& key) const { return ownership_.owns(key.group); }
  const SnapshotRows<StoredKey, Stored>& stored() const { return stored_; }

  /// Those of a row, which may have had none.
  Head& make(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    Mark& mark = row.mark(part_);
    if (!row.has(part_)) {
      std::construct_at(&row.get(part_));
      marks_.add(mark, slot);
      ++chains_;
    } else if (!marks_.settled(mark)) {
      marks_.dirty(mark, slot);
    }
    return row.get(part_);
  }
  /// The same, of an entry that comes from a snapshot.
  void restored(Place place) {
    added(place);
    marks_.restored(place.mark());
  }

  /// While restoring: calls take(place) for all entries of a row, which is then left without its part.
  template <class Take>
  void take_all(std::uint32_t slot, Take&& take) {
    const KeyRows::Row row = rows_->row(slot);
    row.get(part_).entries.for_each(take);
    size_ -= row.get(part_).entries.size();
    --chains_;
    std::destroy_at(&row.get(part_));
    row.mark(part_) = 0;
  }

  /// A snapshot says that an entry was erased.
  void forget(std::uint32_t slot, const typename Head::Scope& scope) {
    if (!has(slot)) return;
    if (const Place place = rows_->row(slot).get(part_).find(scope)) {
      remove(slot, place);
      tidy(slot);
    }
  }

  void remove(std::uint32_t slot, Place place) {
    if (marks_.pending(place.mark())) write_out(slot, place);
    if (SnapshotMarks::stored(place.mark())) stored_.erased({rows_->key(slot), Head::scope_of(place)});
    rows_->row(slot).get(part_).remove(place);
    --size_;
  }
  /// After entries were removed.
  void tidy(std::uint32_t slot) {
    const KeyRows::Row row = rows_->row(slot);
    Head& head = row.get(part_);
    if (head.entries.size() > 0) {
      head.tidy([this](const typename EntryChain<Entry>::Block& block) {
        if (written_.block == &block) written_ = {block.next(), 0};
      });
      return;
    }
    if (written_slot_ == slot) written_ = {};
    --chains_;
    std::destroy_at(&head);
    row.mark(part_) = 0;
    rows_->part_gone(slot);
  }

 private:
  /// Of a prepared look-up, which may have guessed wrong.
  const Head* find(const Lookup& lookup) const {
    if (lookup.slot >= rows_->slots()) return nullptr;
    const KeyRows::Row row = rows_->row(lookup.slot);
    return row.has(part_) ? &row.get(part_) : nullptr;
  }

  static constexpr std::size_t kCachedEntries = 1 << 12;  // which a second-level cache holds
  static constexpr std::size_t kLooks = 64;  // at entries that need not be written, in the time of one that does

  /// Before a change: keeps what the snapshot in progress needs and notes the entry, and its row, for the next one.
  void touch(std::uint32_t slot, Place place) {
    if (marks_.pending(place.mark())) write_out(slot, place);
    marks_.renew(place.mark());
    make(slot);
  }

  void write_out(std::uint32_t slot, Place place) {
    stored_.add({rows_->key(slot), Head::scope_of(place)}, Head::stored_of(place.entry()));
    marks_.written(place.mark());
  }

  /// Whether there are entries that the snapshot may need.
  bool left() const { return written_ || marks_.left(); }
  /// Looks at some of them, and calls use(place) for the first that it needs.
  template <class Use>
  void look(Use&& use) {
    if (!written_) {
      written_slot_ = marks_.next();
      const KeyRows::Row row = rows_->row(written_slot_);
      if (!row.has(part_)) return;
      marks_.written(row.mark(part_));
      written_ = row.get(part_).entries.from(0);
    }
    for (std::size_t i = 0; i < kLooks; ++i) {
      if (written_.index == written_.block->end()) {
        written_ = {written_.block->next(), 0};
        if (!written_) return;
      }
      const Place place = written_;
      ++written_.index;
      if (marks_.pending(place.mark())) return use(place);
    }
  }

  std::shared_ptr<KeyRows> rows_;  // shared by the tables of one function and its KeyedState
  KeyRows::Part<Head> part_;       // its mark says of the chain what that of an entry says of the entry
  SnapshotMarks marks_;
  SnapshotRows<StoredKey, Stored> stored_;
  KeyOwnership ownership_;
  std::size_t size_ = 0;  // entries of all keys
  std::size_t chains_ = 0;
  HeapSample owned_;
  std::size_t row_bytes_ = 0;  // of a key that was looked at lately
  Place written_;         // while writing: where to go on, if within the chain of
  std::uint32_t written_slot_ = 0;
  std::uint32_t swept_slot_ = 0;  // where erase_some() goes on
  std::uint64_t swept_number_ = 0;
};

}  // namespace weir
