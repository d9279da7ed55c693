#include <weir/state/large_collection.hpp>

#include <algorithm>
#include <utility>

#include <weir/state/entry_scan.hpp>
#include <weir/state/overflow_entries.hpp>
#include <weir/state/state_table.hpp>

namespace weir {

/// Yields the entries that have not expired. It erases the others, unless an enclosing iteration may have copied them already.
class LargeCollection::LiveScan {
 public:
  struct Entry {
    std::string_view position;
    std::string_view value;  // outdated if the entry is pinned
    Pin* pin = nullptr;
  };

  LiveScan(LargeCollection& collection, std::string_view from, EntryScan::Order order)
      : collection_(collection),
        may_erase_(!collection.expiry_.held()),
        hold_(collection.expiry_.hold()),
        scan_(collection.entries_, collection.key_, bounds_from(collection.head(), from), order) {
    collection.store_new_pins();
    if (order == EntryScan::Order::Backward) bound_ = &CollectionHead::greatest;
    else if (from <= collection.head().least) bound_ = &CollectionHead::least;
  }

  std::optional<Entry> next() {
    while (const std::optional<EntryScan::Entry> stored = scan_.next()) {
      if (std::optional<Entry> entry = check(*stored)) return entry;
    }
    return std::nullopt;
  }

  /// Skips up to `budget` stored entries, expired or not.
  Swept skip(std::size_t budget) {
    Swept swept;
    for (; const std::optional<EntryScan::Entry> stored = scan_.next(); ++swept.entries) {
      if (swept.entries == budget) return {budget, std::string(stored->position)};
      check(*stored);
    }
    return swept;
  }

 private:
  static EntryScan::Bounds bounds_from(const CollectionHead& head, std::string_view from) {
    return {std::max<std::string_view>(head.least, from), head.greatest, head.size};
  }

  std::optional<Entry> check(const EntryScan::Entry& stored) {
    Pins& pins = collection_.pins_;
    const auto pinned = pins.empty() || pins.rbegin()->first < stored.position ? pins.end() : pins.find(stored.position);
    Pin* const pin = pinned == pins.end() ? nullptr : &pinned->second;
    const bool has_expired = collection_.expiry_.expired(pin != nullptr ? pin->expires_ms : EntryPacker::deadline_of(stored.value));
    if (has_expired && may_erase_) collection_.remove(stored.position);
    else if (bound_ != nullptr) narrow_bound(stored.position);
    if (has_expired) return std::nullopt;
    return Entry{stored.position, stored.value, pin};
  }

  /// Later scans then need not skip the tombstones that this one has passed.
  void narrow_bound(std::string_view position) {
    if (collection_.head().*bound_ != position) collection_.edit_head().*bound_ = position;
    bound_ = nullptr;
  }

  LargeCollection& collection_;
  bool may_erase_;
  CellContext::Hold hold_;
  EntryScan scan_;
  std::string CollectionHead::* bound_ = nullptr;  // the bound at which the scan began, until it reaches an entry that stays
};

class LargeCollection::Cursor final : public EntryCursor {
 public:
  Cursor(LargeCollection& collection, std::string_view from, EntryScan::Order order, EntryLifetime lifetime)
      : collection_(collection),
        scan_(collection, from, order),
        unpinned_(lifetime == EntryLifetime::UntilNextEntry ? collection.entries_.packer().make_entry() : nullptr) {}

  const AnyEntry* next() override {
    const std::optional<LiveScan::Entry> entry = scan_.next();
    if (!entry) return nullptr;
    if (entry->pin != nullptr) return &collection_.read(*entry->pin);
    if (!unpinned_) return &collection_.read(collection_.pin(entry->position, entry->value)->second);
    EntryPacker& packer = collection_.entries_.packer();
    packer.unpack(entry->value, *unpinned_);
    if (const Expiry& expiry = collection_.expiry_; expiry.refreshed_by_reading())
      collection_.entries_.write(collection_.key_, entry->position, packer.pack(*unpinned_, expiry.deadline()));
    return unpinned_.get();
  }

 private:
  LargeCollection& collection_;
  LiveScan scan_;
  std::unique_ptr<AnyEntry> unpinned_;  // null if the entries are pinned
};

LargeCollection::LargeCollection(OverflowEntries& entries, CollectionHeads& heads, const Expiry& expiry)
    : entries_(entries), heads_(heads), expiry_(expiry) {}

void LargeCollection::open(const StateKey& key) {
  key_ = key;
  key_hash_ = hash_of(key);
}

void LargeCollection::close() {
  for (const auto& [position, pin] : pins_) {
    if (pin.is_changed) entries_.write(key_, position, entries_.packer().pack(*pin.entry, pin.expires_ms));
  }
  pins_.clear();
  pinned_bytes_ = 0;
  unstored_.clear();
  missing_.reset();
}

const CollectionHead& LargeCollection::head() const {
  const Kept<CollectionHead>* const head = heads_.find(key_, key_hash_);
  WEIR_CHECK(head != nullptr, "a large list or map has no head:", key_.group);
  return head->value;
}

CollectionHead& LargeCollection::edit_head() { return heads_.edit(key_, key_hash_).value; }

std::string_view LargeCollection::stored_value(std::string_view position) {
  const CollectionHead& bounds = head();
  if (bounds.size == 0 || position < bounds.least || position > bounds.greatest || missing_ == position) return {};
  const std::string_view value = entries_.find(key_, position);
  if (value.empty()) missing_ = position;
  return value;
}

/// Returns nothing if there is no entry. Unlike load(), pins nothing.
std::optional<std::int64_t> LargeCollection::deadline_at(std::string_view position) {
  if (const auto pinned = pins_.find(position); pinned != pins_.end()) return pinned->second.expires_ms;
  const std::string_view value = stored_value(position);
  return value.empty() ? std::nullopt : std::optional(EntryPacker::deadline_of(value));
}

/// An empty value pins a default entry.
LargeCollection::Pins::iterator LargeCollection::pin(std::string_view position, std::string_view value) {
  constexpr std::size_t kBytesPerPin = 128;  // the node of the map and the entry's object
  Pin made{.entry = entries_.packer().make_entry(), .bytes = kBytesPerPin + value.size()};
  if (!value.empty()) {
    entries_.packer().unpack(value, *made.entry);
    made.expires_ms = EntryPacker::deadline_of(value);
  }
  pinned_bytes_ += made.bytes;
  return pins_.emplace_hint(pins_.end(), position, std::move(made));
}

LargeCollection::Pins::iterator LargeCollection::load(std::string_view position) {
  if (const auto pinned = pins_.find(position); pinned != pins_.end()) return pinned;
  const std::string_view value = stored_value(position);
  return value.empty() ? pins_.end() : pin(position, value);
}

const AnyEntry& LargeCollection::read(Pin& pin) {
  if (expiry_.refreshed_by_reading()) {
    pin.expires_ms = expiry_.deadline();
    pin.is_changed = true;
  }
  return *pin.entry;
}

void LargeCollection::count_new(std::string_view position) {
  CollectionHead& changed = edit_head();
  if (changed.size == 0 || position < changed.least) changed.least = position;
  if (changed.size == 0 || position > changed.greatest) changed.greatest = position;
  ++changed.size;
  ++added_;
  missing_.reset();
}

/// `position` may point into the entry's pin.
void LargeCollection::remove(std::string_view position) {
  CollectionHead& changed = edit_head();
  WEIR_CHECK(changed.size > 0, "an entry was erased from an empty list or map:", key_.group);
  --changed.size;
  entries_.write(key_, position, {});
  if (const auto pinned = pins_.find(position); pinned != pins_.end()) {
    pinned_bytes_ -= pinned->second.bytes;
    pins_.erase(pinned);
  }
}

void LargeCollection::store_new_pins() {
  for (const std::string& position : unstored_) {
    if (const auto pinned = pins_.find(position); pinned != pins_.end())
      entries_.write(key_, position, entries_.packer().pack(*pinned->second.entry, pinned->second.expires_ms));
  }
  unstored_.clear();
}

std::size_t LargeCollection::size() {
  if (!expiry_.limited()) return head().size;
  std::size_t live = 0;
  for (LiveScan scan(*this, {}, EntryScan::Order::Whole); scan.next();) ++live;
  return live;
}

bool LargeCollection::empty() { return head().size == 0 || (expiry_.limited() && !LiveScan(*this, {}, EntryScan::Order::Forward).next()); }

const AnyEntry* LargeCollection::find(std::string_view position) {
  const auto pinned = load(position);
  return pinned == pins_.end() || expiry_.expired(pinned->second.expires_ms) ? nullptr : &read(pinned->second);
}

LargeCollection::Edited LargeCollection::edit(std::string_view position) {
  auto pinned = load(position);
  const bool is_absent = pinned == pins_.end();
  if (is_absent) {
    pinned = pin(position, {});
    unstored_.emplace_back(position);
    count_new(position);
  }
  Pin& edited = pinned->second;
  const bool is_new = is_absent || expiry_.expired(edited.expires_ms);
  edited.expires_ms = expiry_.deadline();
  edited.is_changed = true;
  return {*edited.entry, is_new};
}

void LargeCollection::put(const AnyEntry& entry) {
  const std::string position = entry.position();
  if (!deadline_at(position)) count_new(position);
  const std::int64_t expires_ms = expiry_.deadline();
  const std::string_view value = entries_.packer().pack(entry, expires_ms);
  entries_.write(key_, position, value);
  if (const auto pinned = pins_.find(position); pinned != pins_.end()) {
    entries_.packer().unpack(value, *pinned->second.entry);
    pinned->second.expires_ms = expires_ms;
  }
}

void LargeCollection::add_moved(const AnyEntry& entry, std::int64_t expires_ms) {
  const std::string position = entry.position();
  count_new(position);
  entries_.write(key_, position, entries_.packer().pack(entry, expires_ms));
}

bool LargeCollection::erase(std::string_view position) {
  const std::optional<std::int64_t> expires_ms = deadline_at(position);
  if (expires_ms) remove(position);
  return expires_ms && !expiry_.expired(*expires_ms);
}

void LargeCollection::clear() {
  if (head().size == 0) return;
  store_new_pins();
  EntryScan scan(entries_, key_, {head().least, head().greatest}, EntryScan::Order::Whole);
  while (const std::optional<EntryScan::Entry> entry = scan.next()) remove(entry->position);
}

std::unique_ptr<EntryCursor> LargeCollection::all_entries(EntryLifetime lifetime) {
  return std::make_unique<Cursor>(*this, std::string_view(), EntryScan::Order::Whole, lifetime);
}

std::unique_ptr<EntryCursor> LargeCollection::entries_from(std::string_view position, EntryLifetime lifetime) {
  return std::make_unique<Cursor>(*this, position, EntryScan::Order::Forward, lifetime);
}

std::unique_ptr<EntryCursor> LargeCollection::entries_backward(EntryLifetime lifetime) {
  return std::make_unique<Cursor>(*this, std::string_view(), EntryScan::Order::Backward, lifetime);
}

LargeCollection::Swept LargeCollection::erase_expired(std::string_view position, std::size_t budget) {
  return LiveScan(*this, position, EntryScan::Order::Forward).skip(budget);
}

std::uint64_t LargeCollection::next_number() const { return number_at(head().greatest) + 1; }

/// The lower bound of a list is normally its first element, which a point lookup finds.
LargeCollection::Pins::iterator LargeCollection::first() {
  if (head().size == 0) return pins_.end();
  if (const auto pinned = load(head().least); pinned != pins_.end() && !expiry_.expired(pinned->second.expires_ms)) return pinned;
  LiveScan scan(*this, {}, EntryScan::Order::Forward);
  const std::optional<LiveScan::Entry> entry = scan.next();
  if (!entry) return pins_.end();
  return entry->pin != nullptr ? pins_.find(entry->position) : pin(entry->position, entry->value);
}

const AnyEntry* LargeCollection::front() {
  const auto pinned = first();
  return pinned == pins_.end() ? nullptr : &read(pinned->second);
}

void LargeCollection::pop_front() {
  const auto pinned = first();
  if (pinned == pins_.end()) return;
  if (head().least == pinned->first) edit_head().least = position_of(number_at(pinned->first) + 1);
  remove(pinned->first);
}

}  // namespace weir
