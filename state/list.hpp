// A list per key. Each element is stored by itself, numbered: adding one costs that element, in time and in the next
// checkpoint, however long the list. With a time to live every element expires by itself. With state on disk, a long list
// is a LargeCollection.
#pragma once

#include <algorithm>
#include <vector>

#include <weir/record/keep_texts.hpp>
#include <weir/state/chain_table.hpp>
#include <weir/state/large_collection.hpp>
#include <weir/state/state_cell.hpp>
#include <weir/state/state_table.hpp>
#include <weir/state/visit_guard.hpp>

namespace weir {

/// The elements of one key, as ChainTable wants them.
template <class T>
struct ListHead {
  using Entry = Kept<T>;
  using Scope = std::uint64_t;  // the element's number
  using Stored = Kept<T>;
  using Place = typename EntryChain<Entry>::Place;

  EntryChain<Entry> entries;

  static Scope scope_of(Place place) { return place.block->number(place.index); }
  static const Stored& stored_of(const Entry& entry) { return entry; }
  void remove(Place place) { entries.remove(place); }
  template <class Gone>
  void tidy(Gone&& gone) {
    entries.trim(gone);
  }
};

template <class T>
class ListTable final : public ChainTable<ListHead<T>> {
 public:
  using ChainTable<ListHead<T>>::ChainTable;

  void restore(const StateChunk& chunk) override {
    const auto put = [this](const StoredKey& key, Kept<T> element) {
      if (this->owns(key.key)) rows_.push_back({this->rows().find_or_add(key.key), key.scope, std::move(element)});
    };
    const auto forget = [this](const StoredKey& key) {
      const std::uint32_t slot = this->rows().find(key.key);
      if (slot != KeyRows::kNone) rows_.push_back({slot, key.scope, std::nullopt});
    };
    this->stored().read(chunk, put, forget);
  }

  std::size_t held_bytes() override {
    return ChainTable<ListHead<T>>::held_bytes() + (rows_.empty() ? 0 : rows_.size() * (sizeof(Row) + heap_bytes(rows_.back().element)));
  }

  /// Makes the lists, once all chunks have been read: their elements come in any order.
  void finish_restore() override {
    take_back_changed();
    std::stable_sort(rows_.begin(), rows_.end(),
                     [](const Row& a, const Row& b) { return std::tie(a.slot, a.number) < std::tie(b.slot, b.number); });
    for (auto row = rows_.begin(); row != rows_.end();) {
      const std::uint32_t slot = row->slot;
      for (; row != rows_.end() && row->slot == slot; ++row) {
        const auto next = std::next(row);
        if (!row->element || (next != rows_.end() && next->slot == slot && next->number == row->number)) continue;
        this->restored(this->make(slot).entries.add(row->number, *std::move(row->element)));
      }
      if (!this->has(slot)) this->rows().part_gone(slot);
    }
    std::exchange(rows_, {});
  }

 private:
  using StoredKey = typename ChainTable<ListHead<T>>::StoredKey;
  struct Row {
    std::uint32_t slot;
    std::uint64_t number;
    std::optional<Kept<T>> element;  // none: it was erased
  };

  /// A list that was made before and has changed since is made anew: its elements go before the rows that were read.
  void take_back_changed() {
    std::vector<Row> before;
    for (const Row& row : rows_) {
      if (!this->has(row.slot)) continue;
      this->take_all(row.slot, [&](auto place) { before.push_back({row.slot, ListHead<T>::scope_of(place), std::move(place.entry())}); });
    }
    rows_.insert(rows_.begin(), std::make_move_iterator(before.begin()), std::make_move_iterator(before.end()));
  }

  std::vector<Row> rows_;  // read and not yet in lists
};

template <class T>
class ListCell final : public StateCell {
 public:
  ListCell(CellContext& context, const std::string& name, const StateOptions& options)
      : expiry_(context, options), table_(context.table<ListTable<T>>(name, options)), guard_(name) {
    context.allow_large_keys(table_, name, options, table_.entry_type());
  }

  void add(T value) {
    guard_.note_change();
    if (table_.large() != nullptr) [[unlikely]]
      return add_to_large(std::move(value));
    table_.added(table_.make().entries.add({std::move(value), expiry_.deadline()}));
  }

  /// Calls visit(element) from the first to the last.
  template <class Visitor>
  void visit(Visitor&& visitor, EntryLifetime lifetime = EntryLifetime::UntilClose) {
    const VisitGuard::Visit visit(guard_);
    const auto guarded = [&](const T& element) {
      visitor(element);
      visit.require_valid();
    };
    if (LargeCollection* const large = table_.large()) [[unlikely]] {
      const auto cursor = large->all_entries(lifetime);
      while (const T* const element = element_of(cursor->next())) guarded(*element);
      return;
    }
    const auto hold = expiry_.hold();
    expire_current();
    if (const auto* list = table_.find()) list->entries.for_each([&](Place place) { guarded(read(place)); });
  }

  /// Without a time to live, at once; with one, looks at every element.
  std::size_t size() {
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return large->size();
    expire_current();
    const auto* list = table_.find();
    return list == nullptr ? 0 : list->entries.size();
  }

  bool empty() { return table_.large() != nullptr ? table_.large()->empty() : size() == 0; }

  const T* front() {
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return element_of(large->front());
    const Place place = first();
    return place ? &read(place) : nullptr;
  }

  void pop_front() {
    guard_.note_change();
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return large->pop_front();
    if (const Place place = first()) table_.erase(place);
  }

  void clear() {
    guard_.note_change();
    if (LargeCollection* const large = table_.large()) [[unlikely]]
      return large->clear();
    table_.erase_if([](const Kept<T>&) { return true; });
  }

  void expire_some(std::size_t budget) override {
    if (!expiry_.limited()) return;
    const auto hold = expiry_.hold();
    table_.erase_some(budget, [&](const Kept<T>& kept) { return expiry_.expired(kept.expires_ms); });
    table_.erase_expired_on_disk(expiry_.now_ms(), budget);
  }

  void prefetch(const std::vector<Lookup>& lookups) const override { table_.prefetch(lookups); }

 private:
  using Place = typename ListTable<T>::Place;
  using LargeEntry = typename ListTable<T>::LargeEntry;

  static const T* element_of(const AnyEntry* entry) { return entry == nullptr ? nullptr : &static_cast<const LargeEntry*>(entry)->value; }
  [[gnu::noinline]] void add_to_large(T value) { table_.large()->put(LargeEntry(table_.large()->next_number(), std::move(value))); }

  const T& read(Place place) {
    if (expiry_.refreshed_by_reading()) table_.edit(place).expires_ms = expiry_.deadline();
    return place.entry().value;
  }

  /// The first element that has not expired; none when there is none.
  Place first() {
    while (const auto* list = table_.find()) {
      const Place place = list->entries.first();
      if (!expiry_.expired(place.entry().expires_ms)) return place;
      table_.erase(place);
    }
    return {};
  }

  void expire_current() {
    if (!expiry_.limited()) return;
    const auto hold = expiry_.hold();
    table_.erase_if([&](const Kept<T>& kept) { return expiry_.expired(kept.expires_ms); });
  }

  Expiry expiry_;
  ListTable<T>& table_;
  VisitGuard guard_;
};

/// The list of the current key. Borrows its cell; copies refer to the same state.
template <class T>
class List {
 public:
  List() = default;
  explicit List(ListCell<T>& cell) : cell_(&cell) {}

  void add(T value) {
    keep_texts(value);
    detail::bound(cell_).add(std::move(value));
  }
  std::size_t size() const { return detail::bound(cell_).size(); }
  bool empty() const { return detail::bound(cell_).empty(); }
  /// Calls visit(const T&) for every element in order of adding. Throws Failure if the visitor changes the list. With state on disk,
  /// the visited elements stay in memory until the record ends, unless the visitor's parameter has the type T.
  template <class Visitor>
  void for_each(Visitor&& visit) const {
    detail::bound(cell_).visit(visit, lifetime_for<Visitor, T>());
  }
  /// A copy of the elements.
  std::vector<T> values() const {
    std::vector<T> copy;
    detail::bound(cell_).visit([&](const T& value) { copy.push_back(value); }, EntryLifetime::UntilNextEntry);
    return copy;
  }
  /// The oldest element; nullptr when there is none. Valid until the next change.
  const T* front() const { return detail::bound(cell_).front(); }
  void pop_front() { detail::bound(cell_).pop_front(); }
  void clear() { detail::bound(cell_).clear(); }

 private:
  ListCell<T>* cell_ = nullptr;
};

}  // namespace weir
