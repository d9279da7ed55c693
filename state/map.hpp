// A map per key, walked in order of its own keys. Each entry is stored by itself: a change costs that entry, in time and
// in the next checkpoint, however large the map. With a time to live every entry expires by itself. With state on disk, a large
// map is a LargeCollection, if its keys have positions (entry_position.hpp).
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <vector>

#include <weir/record/keep_texts.hpp>
#include <weir/state/chain_table.hpp>
#include <weir/state/key_comparison.hpp>
#include <weir/state/large_collection.hpp>
#include <weir/state/ordered_places.hpp>
#include <weir/state/state_cell.hpp>
#include <weir/state/state_table.hpp>
#include <weir/state/visit_guard.hpp>

namespace weir {

/// The entries of one key, as ChainTable wants them. A small map is searched from end to end; a large one has an index.
template <class K, class V>
class MapHead {
  static_assert(Key<K> && std::totally_ordered<K>, "a map's key must be a Record with == and <");

 public:
  struct Entry {
    K key;
    Kept<V> kept;
  };
  using Scope = K;
  using Stored = Kept<V>;
  using Place = typename EntryChain<Entry>::Place;

  EntryChain<Entry> entries;

  static const Scope& scope_of(Place place) { return place.entry().key; }
  static const Stored& stored_of(const Entry& entry) { return entry.kept; }

  /// None when there is none.
  Place find(const K& key) const {
    if (index_ == nullptr) return entries.find_if([&](const Entry& entry) { return keys_equal(entry.key, key); });
    const Place* const place = index_->places.find(key);
    return place == nullptr ? Place() : *place;
  }

  /// Makes the entry of a key that has none.
  Place add(const K& key) {
    if (index_ == nullptr && entries.size() == kSmall) {
      index_ = std::make_unique<Index>();
      entries.for_each([this](Place place) { index_->places.insert(place.entry().key, place); });
    }
    Entry entry{key, {}};
    keep_texts(entry.key);
    Place place = take_hole();
    if (place) entries.put(place, std::move(entry));
    else place = entries.add(std::move(entry));
    if (index_ != nullptr) index_->places.insert(place.entry().key, place);
    return place;
  }

  void remove(Place place) {
    if (index_ != nullptr) {
      index_->places.erase(place.entry().key);
      index_->holes.push_back(place);
    }
    entries.remove(place);
  }
  template <class Gone>
  void tidy(Gone&&) {}

  /// Calls visit(place) in order, from the first key not less than `*from` or from the first of all, while it returns true.
  template <class Visitor>
  void visit(const K* from, Visitor&& visit) const {
    if (index_ != nullptr) return index_->places.visit(from, visit);
    const Sorted sorted(entries);
    for (std::size_t i = 0; i < sorted.size; ++i) {
      if (from != nullptr && key_before(sorted.places[i].entry().key, *from)) continue;
      if (!visit(sorted.places[i])) return;
    }
  }
  /// The same from the last one back.
  template <class Visitor>
  void visit_back(Visitor&& visit) const {
    if (index_ != nullptr) return index_->places.visit_back(visit);
    const Sorted sorted(entries);
    for (std::size_t i = sorted.size; i > 0; --i) {
      if (!visit(sorted.places[i - 1])) return;
    }
  }

 private:
  static constexpr std::size_t kSmall = 16;  // entries: some cache lines

  struct Index {
    OrderedPlaces<K, Place> places;
    std::vector<Place> holes;
  };
  struct Sorted {
    explicit Sorted(const EntryChain<Entry>& entries) {
      entries.for_each([this](Place place) { places[size++] = place; });
      std::sort(places.begin(), places.begin() + size, [](Place a, Place b) { return key_before(a.entry().key, b.entry().key); });
    }
    std::array<Place, kSmall> places;
    std::size_t size = 0;
  };

  Place take_hole() {
    if (index_ == nullptr) return entries.size() < entries.next_number() ? entries.hole() : Place();
    if (index_->holes.empty()) return {};
    const Place place = index_->holes.back();
    index_->holes.pop_back();
    return place;
  }

  std::unique_ptr<Index> index_;
};

template <class K, class V>
class MapTable final : public ChainTable<MapHead<K, V>> {
 public:
  using ChainTable<MapHead<K, V>>::ChainTable;

  void restore(const StateChunk& chunk) override {
    const auto put = [this](const StoredKey& key, Kept<V> value) {
      if (!this->owns(key.key)) return;
      auto& map = this->make(this->rows().find_or_add(key.key));
      auto place = map.find(key.scope);
      if (!place) this->restored(place = map.add(key.scope));
      place.entry().kept = std::move(value);
    };
    const auto forget = [this](const StoredKey& key) {
      const std::uint32_t slot = this->rows().find(key.key);
      if (slot != KeyRows::kNone) this->forget(slot, key.scope);
    };
    this->stored().read(chunk, put, forget);
  }

 private:
  using StoredKey = typename ChainTable<MapHead<K, V>>::StoredKey;
};

template <class K, class V>
class MapCell final : public StateCell {
 public:
  MapCell(CellContext& context, const std::string& name, const StateOptions& options)
      : expiry_(context, options), table_(context.table<MapTable<K, V>>(name, options)), guard_(name) {
    if constexpr (has_position<K>()) context.allow_large_keys(table_, name, options, table_.entry_type());
  }

  const V* get(const K& key) {
    if (table_.large() != nullptr) [[unlikely]]
      return get_from_large(key);
    const Place place = find(key);
    if (!place) return nullptr;
    if (expiry_.expired(place.entry().kept.expires_ms)) {
      if (!expiry_.held()) table_.erase(place);
      return nullptr;
    }
    return &read(place);
  }

  void put(const K& key, V&& value) {
    if (table_.large() != nullptr) [[unlikely]]
      return put_in_large(key, std::move(value));
    edit(key) = std::move(value);
  }

  V& edit(const K& key) {
    if (table_.large() != nullptr) [[unlikely]]
      return edit_in_large(key);
    auto& map = table_.make();
    Place place = map.find(key);
    if (!place) guard_.note_change();
    if (place) table_.edit(place);
    else table_.added(place = map.add(key));
    Kept<V>& kept = place.entry().kept;
    if (expiry_.limited()) [[unlikely]] {
      if (expiry_.expired(kept.expires_ms)) {
        kept.value = V{};
        guard_.note_change();
      }
      kept.expires_ms = expiry_.deadline();
    }
    return kept.value;
  }

  bool erase(const K& key) {
    if (table_.large() != nullptr) [[unlikely]]
      return erase_from_large(key);
    const Place place = find(key);
    if (!place) return false;
    const bool visible = !expiry_.expired(place.entry().kept.expires_ms);
    if (visible) guard_.note_change();
    if (visible || !guard_.is_visiting()) table_.erase(place);
    return visible;
  }

  /// Alternates between finding and erasing a batch of keys, since the map may be larger than memory.
  template <class Predicate>
  std::size_t erase_if(Predicate& predicate) {
    constexpr std::size_t kBatchKeys = 1024;  // enough to amortize a seek on disk
    std::size_t erased = 0;
    for (std::optional<K> from;;) {
      std::vector<K> keys;
      const auto collect = [&](const K& key, const V& value) {
        if (predicate(key, value)) keys.push_back(key);
        return keys.size() < kBatchKeys;
      };
      visit(from, collect, EntryLifetime::UntilNextEntry);
      for (const auto& key : keys) erase(key);
      erased += keys.size();
      if (keys.size() < kBatchKeys) return erased;
      from.emplace(std::move(keys.back()));
    }
  }

  /// Calls visit(key, value) in order, from the first key not less than `from`, while it returns true.
  template <class Visitor>
  void visit(const std::optional<K>& from, Visitor&& visitor, EntryLifetime lifetime = EntryLifetime::UntilClose) {
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return walk_large(*(from ? large->entries_from(weir::position_of(*from), lifetime) : large->all_entries(lifetime)), visitor);
    walk(visitor, [&](const auto& map, auto&& visit) { map.visit(from ? &*from : nullptr, visit); });
  }
  /// The same in reverse order, from the last key.
  template <class Visitor>
  void visit_back(Visitor&& visitor, EntryLifetime lifetime = EntryLifetime::UntilClose) {
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return walk_large(*large->entries_backward(lifetime), visitor);
    walk(visitor, [](const auto& map, auto&& visit) { map.visit_back(visit); });
  }

  /// Without a time to live, at once; with one, looks at every entry.
  std::size_t size() {
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return large->size();
    const auto* map = table_.find();
    if (map == nullptr) return 0;
    if (!expiry_.limited()) return map->entries.size();
    const auto hold = expiry_.hold();
    std::size_t count = 0;
    map->entries.for_each([&](Place place) { count += expiry_.expired(place.entry().kept.expires_ms) ? 0 : 1; });
    return count;
  }

  bool empty() { return table_.large() != nullptr ? table_.large()->empty() : size() == 0; }

  void clear() {
    guard_.note_change();
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return large->clear();
    table_.erase_if([](const auto&) { return true; });
  }

  void expire_some(std::size_t budget) override {
    if (!expiry_.limited()) return;
    const auto hold = expiry_.hold();
    table_.erase_some(budget, [&](const auto& entry) { return expiry_.expired(entry.kept.expires_ms); });
    table_.erase_expired_on_disk(expiry_.now_ms(), budget);
  }
  void prefetch(const std::vector<Lookup>& lookups) const override { table_.prefetch(lookups); }

 private:
  using Place = typename MapTable<K, V>::Place;
  using LargeEntry = typename MapTable<K, V>::LargeEntry;

  [[gnu::noinline]] const V* get_from_large(const K& key) {
    const AnyEntry* const entry = table_.large()->find(weir::position_of(key));
    return entry == nullptr ? nullptr : &static_cast<const LargeEntry*>(entry)->value;
  }
  [[gnu::noinline]] void put_in_large(const K& key, V value) {
    if (guard_.is_visiting()) edit_in_large(key) = std::move(value);  // pins the entry, since the scan may have read ahead
    else table_.large()->put(LargeEntry(key, std::move(value)));
  }
  [[gnu::noinline]] V& edit_in_large(const K& key) {
    const LargeCollection::Edited edited = table_.large()->edit(weir::position_of(key));
    auto& entry = static_cast<LargeEntry&>(edited.entry);
    if (edited.is_new) {
      entry = LargeEntry(key, V{});
      guard_.note_change();
    }
    return entry.value;
  }
  [[gnu::noinline]] bool erase_from_large(const K& key) {
    if (guard_.is_visiting() && get_from_large(key) == nullptr) return false;  // the scan itself erases expired entries
    guard_.note_change();
    return table_.large()->erase(weir::position_of(key));
  }

  template <class Visitor>
  void walk_large(EntryCursor& cursor, Visitor& visitor) {
    const VisitGuard::Visit visit(guard_);
    while (const auto* const entry = static_cast<const LargeEntry*>(cursor.next())) {
      if (!visitor(entry->scope, entry->value)) return;
      visit.require_valid();
    }
  }

  Place find(const K& key) const {
    const auto* map = table_.find();
    return map == nullptr ? Place() : map->find(key);
  }

  const V& read(Place place) {
    if (expiry_.refreshed_by_reading()) table_.edit(place).kept.expires_ms = expiry_.deadline();
    return place.entry().kept.value;
  }

  template <class Visitor, class Walk>
  void walk(Visitor& visitor, Walk&& walk) {
    const auto* map = table_.find();
    if (map == nullptr) return;
    const auto hold = expiry_.hold();
    const VisitGuard::Visit visit(guard_);
    std::vector<Place> expired;
    walk(*map, [&](Place place) {
      if (expiry_.expired(place.entry().kept.expires_ms)) expired.push_back(place);
      else if (!visitor(std::as_const(place.entry().key), read(place))) return false;
      visit.require_valid();
      return true;
    });
    if (visit.is_nested() || !visit.is_valid()) return;
    for (const Place place : expired) table_.erase(place);
  }

  Expiry expiry_;
  MapTable<K, V>& table_;
  VisitGuard guard_;
};

/// The map of the current key. Borrows its cell; copies refer to the same state.
template <class K, class V>
class Map {
 public:
  Map() = default;
  explicit Map(MapCell<K, V>& cell) : cell_(&cell) {}

  /// nullptr when there is none. Valid until the next change.
  const V* find(const K& key) const { return detail::bound(cell_).get(key); }
  bool contains(const K& key) const { return find(key) != nullptr; }
  void put(const K& key, V value) {
    keep_texts(value);
    detail::bound(cell_).put(key, std::move(value));
  }
  /// The value to change in place, V{} when there was none. Use it at once: never keep it for the next record.
  V& edit(const K& key) { return detail::bound(cell_).edit(key); }
  /// Whether there was something to erase.
  bool erase(const K& key) { return detail::bound(cell_).erase(key); }
  /// Erases the entries for which predicate(key, value) is true, and returns their number. The arguments are valid during the call only.
  template <class Predicate>
  std::size_t erase_if(Predicate&& predicate) {
    return detail::bound(cell_).erase_if(predicate);
  }

  /// Calls visit(key, value) for every entry in order of keys. The visitor may change the values of existing entries. If it adds or
  /// erases an entry and does not end the iteration, Failure is thrown; use erase_if() instead. With state on disk,
  /// the visited entries stay in memory until the record ends, unless the visitor's parameters have the types K and V.
  template <class Visitor>
  void for_each(Visitor&& visit) const {
    const auto visit_all = [&](const K& key, const V& value) {
      visit(key, value);
      return true;
    };
    detail::bound(cell_).visit(std::nullopt, visit_all, lifetime_for<Visitor, K, V>());
  }
  /// The same from the first key not less than `from` on, while visit returns true.
  template <class Visitor>
  void for_each_from(const K& from, Visitor&& visit) const {
    detail::bound(cell_).visit(from, visit, lifetime_for<Visitor, K, V>());
  }

  /// The same from the last key back, while visit returns true.
  template <class Visitor>
  void for_each_back(Visitor&& visit) const {
    detail::bound(cell_).visit_back(visit, lifetime_for<Visitor, K, V>());
  }

  std::size_t size() const { return detail::bound(cell_).size(); }
  bool empty() const { return detail::bound(cell_).empty(); }
  void clear() { detail::bound(cell_).clear(); }

 private:
  MapCell<K, V>* cell_ = nullptr;
};

}  // namespace weir
