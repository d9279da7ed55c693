#include <weir/rows/counted_rows.hpp>

#include <algorithm>
#include <cstddef>

#include <weir/base/prefetch.hpp>
#include <weir/state/stored_time_to_live.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kCachedCountedRows = 1 << 15;  // for fewer, prefetching costs more than the cache misses

}  // namespace

CountedRows::CountedRows(OperatorState& state, const std::string& name, Options options)
    : options_(std::move(options)),
      may_page_(options_.may_spill && state.scope().disk != nullptr),
      large_(state, name, {.is_unused = !may_page_}) {
  static_assert(offsetof(Value, until) == kDeadlineOffset && offsetof(LargeCountedKeys::Counts, until) == kDeadlineOffset);
  constexpr std::size_t kInlineRowBytes = 40;  // a typical row with its key: a few numbers and a short string
  const auto expiry_time = [](std::string_view, std::string_view value) {
    const std::int64_t until = read(value).until;
    return is_endless(until) ? RowTable::Due() : until;
  };
  RowTable::Options hooks{.inline_bytes = sizeof(Value) + kInlineRowBytes,
                          .forgetting = [this](const RowTable& table, Slot slot) { unlink(table, slot); },
                          .restored = [this](const RowTable& table, Slot slot) { link(table, slot); }};
  if (options_.may_spill) hooks.on_disk = RowTable::OnDisk{.by_partition = true, .due = expiry_time};
  table_ = &RowTable::declare(state, name, std::move(hooks));
  ends_.follow(*table_);
}

CountedRows::Value CountedRows::read(std::string_view bytes) { return stored_as<Value>(bytes, "a row in the state of a join is corrupt"); }

void CountedRows::link(const RowTable& table, Slot slot) {
  const Value value = read(table, slot);
  by_key_.add(value.key_hash, slot);
  if (!is_endless(value.until)) ends_.set(slot, value.until);
  if (options_.on_change) options_.on_change(slot, table.key(slot).bytes, 1);
}

void CountedRows::unlink(const RowTable& table, Slot slot) {
  const Value value = read(table, slot);
  by_key_.remove(value.key_hash, slot);
  if (!is_endless(value.until)) ends_.cancel(slot);
  if (options_.on_change) options_.on_change(slot, table.key(slot).bytes, -1);
}

void CountedRows::erase(Slot slot) {
  unlink(*table_, slot);
  table_->erase(slot);
}

void CountedRows::fetch(std::span<const RowKey> keys) {
  table_->fetch_all(keys);
  large_.keys().fetch(keys);
}

void CountedRows::take_restored() {
  if (!large_.keys().has_restored_rows()) return;
  large_.take_restored([this](const RowKey& key, std::string_view row, const LargeCountedKeys::Counts& counts) {
    key_.assign(key.bytes).append(row);
    const Slot slot = table_->find_or_add(key_in(key.hash, key_), sizeof(Value)).first;
    const Value value{counts.count, counts.matches, counts.until, static_cast<std::uint32_t>(key.hash)};
    table_->store(slot, value);
    link(*table_, slot);
  });
}

Slot CountedRows::find_or_make_large(const RowKey& key) {
  constexpr std::size_t kMostRowsOnDisk = 16;  // loading them costs about as much as starting a scan
  const Slot large = large_.keys().find(key);
  if (large != kNoSlot || !table_->is_on_disk()) return large;
  in_page_.clear();
  find_in_table(key, 0, in_page_);
  if (in_page_.size() < kMostRowsOnDisk) return kNoSlot;
  for (const JoinMatch& match : in_page_) {
    const Value value = read(*table_, match.number);
    large_.move_in(key, match.row, {value.count, value.matches, value.until});
    erase(match.number);
  }
  in_page_ = {};
  return large_.keys().find(key);
}

bool CountedRows::change(JoinInput& input, std::size_t row, const Change& change) {
  if (prepared_.empty()) return this->change(input.key(row), input.packed(row), change);
  return change_entry(prepared_[row - first_prepared_], input.key(row).hash, change);
}

bool CountedRows::change(const RowKey& key, std::string_view row, const Change& change) {
  if (const Slot large = may_page_ ? find_or_make_large(key) : kNoSlot; large != kNoSlot)
    return large_.change(large, row, {change.sign, change.matches, change.until});
  return change_entry(key_in(key.hash, key_.assign(key.bytes).append(row)), key.hash, change);
}

bool CountedRows::change_entry(const RowKey& whole, std::uint64_t key_hash, const Change& change) {
  if (change.sign < 0) {
    const Slot slot = changed_slot_ = table_->find(whole);
    if (slot == kNoSlot) return false;
    Value value = read(*table_, slot);
    if (--value.count > 0) {
      table_->store(slot, value);
      return false;
    }
    erase(slot);
    return true;
  }
  const auto [slot, is_new] = table_->find_or_add(whole, sizeof(Value));
  changed_slot_ = slot;
  const Value old = read(*table_, slot);
  const Value value{old.count + 1, change.matches, change.until, static_cast<std::uint32_t>(key_hash)};
  table_->store(slot, value);
  if (is_new) link(*table_, slot);
  else if (!is_endless(value.until)) ends_.set(slot, value.until);
  else if (!is_endless(old.until)) ends_.cancel(slot);
  return is_new;
}

bool CountedRows::contains(const RowKey& key, std::string_view row) {
  if (const Slot large = large_.keys().find(key); large != kNoSlot) return large_.contains(large, row);
  return table_->find(key_in(key.hash, key_.assign(key.bytes).append(row))) != kNoSlot;
}

bool CountedRows::has_key(const RowKey& key) {
  if (const Slot large = large_.keys().find(key); large != kNoSlot) return large_.has_rows(large);
  return by_key_.any_of(key.hash, [&](Slot slot) { return table_->key(slot).bytes.starts_with(key.bytes); });
}

void CountedRows::prepare_changes(JoinInput& input, std::size_t first, std::size_t end) {
  prepared_.clear();
  if (table_->size() < kCachedCountedRows || has_spilled()) return;
  first_prepared_ = first;
  prepared_bytes_.clear();
  prepared_ends_.assign(1, 0);
  for (std::size_t row = first; row < end; ++row) {
    by_key_.prefetch(input.key(row).hash);
    prepared_ends_.push_back(prepared_bytes_.append(input.key(row).bytes).append(input.packed(row)).size());
  }
  for (std::size_t i = 0; i < end - first; ++i) {
    const std::uint64_t hash = input.key(first + i).hash;
    by_key_.prefetch_links(hash);
    prepared_.push_back(key_in(hash, {prepared_bytes_.data() + prepared_ends_[i], prepared_ends_[i + 1] - prepared_ends_[i]}));
  }
  table_->prefetch(prepared_);
}

void CountedRows::prepare(std::span<const RowKey> keys) const {
  for (const RowKey& key : keys) by_key_.prefetch(key.hash);
  if (table_->size() < kCachedCountedRows) return;
  for (const RowKey& key : keys) {
    if (const Slot slot = by_key_.prefetch_links(key.hash); slot != kNoSlot) prefetch_bytes(table_->key(slot).bytes);
  }
}

void CountedRows::find(const RowKey& key, std::uint32_t probe, JoinMatches& found) {
  const Slot large = large_.keys().find(key);
  if (large == kNoSlot) find_in_table(key, probe, found);
  else large_.probed().find({large, {}}, {}, probe, found);
}

void CountedRows::find_in_table(const RowKey& key, std::uint32_t probe, JoinMatches& found) const {
  by_key_.any_of(key.hash, [&](Slot slot) {
    // Packed values are self-delimiting, so no key is a prefix of another.
    const std::string_view bytes = table_->key(slot).bytes;
    if (bytes.starts_with(key.bytes)) found.push_back({bytes.substr(key.bytes.size()), nullptr, slot, probe});
    return false;
  });
}

std::optional<JoinMatch> CountedRows::find_again(const RowKey& key, Slot slot) const {
  if (!table_->is_live(slot) || !table_->key(slot).bytes.starts_with(key.bytes)) return std::nullopt;
  return JoinMatch{table_->key(slot).bytes.substr(key.bytes.size()), nullptr, slot};
}

std::int64_t CountedRows::count_match(const JoinMatch& match, Sign sign) {
  if (ProbedRows::is_source_of(match)) {
    const LargeCountedKeys::Counts counts = large_.counts_of(match);
    large_.set_counts(match, {counts.count, std::max<std::int64_t>(0, counts.matches + sign), counts.until});
    return counts.matches;
  }
  Value value = read(*table_, match.number);
  const std::int64_t before = value.matches;
  value.matches = std::max<std::int64_t>(0, before + sign);
  table_->store(match.number, value);
  return before;
}

std::optional<std::int64_t> CountedRows::expire(std::int64_t now, std::size_t most) {
  for (; most > 0; --most) {
    const Slot slot = ends_.take_due(now);
    if (slot == kNoSlot) break;
    erase(slot);
  }
  const std::optional<std::int64_t> in_table = ends_.earliest();
  const std::optional<std::int64_t> of_large = large_.expire(now);
  return in_table && of_large ? std::min(in_table, of_large) : in_table ? in_table : of_large;
}

}  // namespace weir::rows
