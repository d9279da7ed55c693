#include <weir/rows/cached_state.hpp>

#include <algorithm>
#include <functional>
#include <numeric>
#include <utility>

#include <weir/rows/packed_rows.hpp>
#include <weir/rows/view_rows.hpp>

namespace weir::rows {
namespace {

constexpr std::size_t kCachedKeyBytes = 512;                       // a dict in Python and an entry here, without the values
constexpr std::size_t kKeysPerWriteBack = 4096;                    // in one message
constexpr std::size_t kBytesPerWriteBack = std::size_t{16} << 20;  // likewise
constexpr std::size_t kMaxUsesBetweenWriteBacks = 1'000'000;       // so that state that begins to grow late is noticed without checkpoints
constexpr std::size_t kWriteBackBackoff = 64;                      // growth is extrapolated to at most this many times the observed rows

}  // namespace

CachedState::CachedState(OperatorContext& context, PythonChannel& channel, Partitioning names, Fields key_fields, PythonState spec)
    : context_(context), channel_(channel), key_fields_(std::move(key_fields)), spec_(std::move(spec)), limit_bytes_(spec_.cache_bytes) {
  Fields types{{"key", DataType::row(key_fields_)}};
  spec_.times_to_live.resize(spec_.values.size());
  for (std::size_t i = 0; i < spec_.values.size(); ++i) {
    const std::optional<Duration>& ttl = spec_.times_to_live[i];
    names.stored_values = to_text(spec_.values[i].type);
    types.push_back({names.table_name("value " + spec_.values[i].name), DataType::row({spec_.values[i]})});
    tables_.emplace_back(context, types.back().name, ttl);
    if (ttl) shortest_ttl_ = std::min(*ttl, shortest_ttl_.value_or(*ttl));
  }
  context.state().label(kPythonStateTypes, packed_columns(types));
}

void CachedState::connect() {
  if (calls_ == 0) python_caches_ = !channel_.ask(python_event("cache"), context_).at_end();
}

RowNumbers CachedState::begin_call(std::span<const RowKey> keys, MessageWriter& question) {
  ++calls_;
  drop_expired(keys);
  const ProcessingTime now = context_.now();
  RowNumbers numbers;
  RowNumbers missing;
  numbers.reserve(keys.size());
  for (const RowKey& wanted : keys) {
    auto found = numbers_.find(wanted.bytes);
    if (found == numbers_.end()) {
      missing.push_back(static_cast<std::uint32_t>(entries_.size()));
      entries_.push_back({.key = std::string(wanted.bytes), .hash = wanted.hash});
      found = numbers_.emplace(entries_.back().key, missing.back()).first;
    }
    Entry& entry = entries_[found->second];
    entry.last_call = calls_;
    entry.last_use = now;
    entry.is_modified = true;
    numbers.push_back(found->second);
  }
  uses_ += keys.size();
  load(missing, question);
  return numbers;
}

/// A key with an expired value is written back and loaded again, so that the tables decide which of its values remain.
void CachedState::drop_expired(std::span<const RowKey> keys) {
  if (!shortest_ttl_) return;
  const ProcessingTime now = context_.now();
  RowNumbers modified;
  for (const RowKey& wanted : keys) {
    const auto found = numbers_.find(wanted.bytes);
    if (found == numbers_.end()) continue;
    Entry& entry = entries_[found->second];
    if (now - entry.last_use < *shortest_ttl_) continue;
    if (entry.is_modified) modified.push_back(found->second);
    entry.last_call = 0;
    numbers_.erase(found);
  }
  write_back(modified);
}

void CachedState::load(const RowNumbers& numbers, MessageWriter& question) {
  write_columns(question.add_number(std::ssize(numbers)), key_columns(numbers), key_fields_);
  const std::vector<RowKey> keys = keys_of(numbers);
  std::vector<std::size_t> sizes(keys.size());
  for (std::size_t value = 0; value < tables_.size(); ++value) {
    tables_[value].fetch(keys);
    const RowTable& table = tables_[value].entries();
    table.prefetch(keys);
    std::string present;
    Vector column(spec_.values[value].type);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const Slot slot = table.find(keys[i]);
      present.push_back(slot == kNoSlot ? '\0' : '\1');
      std::string_view bytes = slot == kNoSlot ? std::string_view() : table.value(slot);
      sizes[i] += bytes.size();
      if (slot == kNoSlot) column.push_null();
      else unpack_value(bytes, column);
    }
    write_column(question.add(present), column, spec_.values[value].type);
  }
  for (std::size_t i = 0; i < keys.size(); ++i) resize(entries_[numbers[i]], sizes[i]);
  new_keys_ += static_cast<std::size_t>(std::ranges::count(sizes, std::size_t{0}));
}

void CachedState::read_values(MessageReader& answer) {
  if (python_caches_) return;
  RowNumbers all(entries_.size());
  std::iota(all.begin(), all.end(), 0);
  store(all, answer);
}

void CachedState::end_call(MessageReader& answer) {
  if (!python_caches_) return retain({});
  const bool may_be_full = std::cmp_greater(answer.take_number(), spec_.cache_bytes);
  if (may_be_full && (uses_ >= max_uses_ || new_keys_ * mean_entry_bytes_ > limit_bytes_)) write_back();
  if (bytes_ > limit_bytes_) evict();
}

void CachedState::write_back() {
  if (uses_ == 0 || entries_.empty()) return;
  RowNumbers modified;
  for (std::uint32_t number = 0; number < entries_.size(); ++number) {
    if (entries_[number].is_modified) modified.push_back(number);
  }
  const std::size_t before = bytes_;
  write_back(modified);
  const std::size_t growth_per_use = 1 + (std::max(bytes_, before) - before) / uses_;
  max_uses_ = std::min({limit_bytes_ / 2 / growth_per_use, std::max(max_uses_, kWriteBackBackoff * uses_), kMaxUsesBetweenWriteBacks});
  mean_entry_bytes_ = bytes_ / entries_.size();
  uses_ = 0;
  new_keys_ = 0;
}

void CachedState::write_back(std::span<const std::uint32_t> numbers) {
  while (!numbers.empty()) {
    std::size_t count = 0;
    for (std::size_t bytes = 0; count < std::min(numbers.size(), kKeysPerWriteBack) && bytes < kBytesPerWriteBack; ++count)
      bytes += std::max(entries_[numbers[count]].bytes, mean_entry_bytes_);
    MessageReader answer = channel_.ask(python_event("store").add_entries(numbers.first(count)), context_);
    store(numbers.first(count), answer);
    numbers = numbers.subspan(count);
  }
}

/// An unchanged value is not written, so it stays out of the next checkpoint.
void CachedState::store(std::span<const std::uint32_t> numbers, MessageReader& answer) {
  const std::vector<RowKey> keys = keys_of(numbers);
  std::vector<std::size_t> sizes(keys.size());
  std::string bytes;
  for (std::size_t value = 0; value < tables_.size(); ++value) {
    const std::string_view present = answer.take_exactly(keys.size());
    const Vector column = read_column(answer, spec_.values[value].type, keys.size());
    ExpiringTable& table = tables_[value];
    table.fetch(keys);
    for (std::size_t i = 0; i < keys.size(); ++i) {
      if (present[i] == 0) {
        if (const Slot slot = table.entries().find(keys[i]); slot != kNoSlot) table.erase(slot);
        continue;
      }
      bytes.clear();
      pack_value(column, i, bytes);
      sizes[i] += bytes.size();
      const Slot slot = table.entries().find_or_add(keys[i]).first;
      if (table.entries().value(slot) != bytes) table.entries().assign(slot, bytes);
      if (table.expires()) table.prolong(slot, entries_[numbers[i]].last_use);
    }
  }
  for (std::size_t i = 0; i < keys.size(); ++i) {
    resize(entries_[numbers[i]], sizes[i]);
    entries_[numbers[i]].is_modified = false;
  }
}

/// Keeps the most recently used keys that fill half of the cache. Those of the last call always stay, so one huge value is not reloaded.
void CachedState::evict() {
  RowNumbers kept(entries_.size());
  std::iota(kept.begin(), kept.end(), 0);
  std::ranges::stable_sort(kept, std::greater(), [&](std::uint32_t number) { return entries_[number].last_call; });
  std::size_t bytes = 0;
  auto end = kept.begin();
  for (; end != kept.end() && entries_[*end].last_call != 0; ++end) {
    bytes += entries_[*end].bytes;
    if (bytes > spec_.cache_bytes / 2 && entries_[*end].last_call != calls_) break;
  }
  RowNumbers modified(end, kept.end());
  std::erase_if(modified, [&](std::uint32_t number) { return !entries_[number].is_modified; });
  write_back(modified);
  kept.erase(end, kept.end());
  channel_.ask(python_event("retain").add_entries<std::uint32_t>(kept), context_);
  retain(kept);
  limit_bytes_ = std::max(spec_.cache_bytes, 2 * bytes_);
}

void CachedState::retain(const RowNumbers& numbers) {
  std::deque<Entry> all = std::exchange(entries_, {});
  numbers_.clear();
  bytes_ = 0;
  for (const std::uint32_t number : numbers) {
    const Entry& entry = entries_.emplace_back(std::move(all[number]));
    numbers_.emplace(entry.key, static_cast<std::uint32_t>(entries_.size() - 1));
    bytes_ += entry.bytes;
  }
}

void CachedState::expire(ProcessingTime now) {
  for (ExpiringTable& table : tables_) table.expire(now);
}

void CachedState::resize(Entry& entry, std::size_t bytes) {
  bytes_ -= entry.bytes;
  entry.bytes = kCachedKeyBytes + entry.key.size() + bytes;
  bytes_ += entry.bytes;
}

std::vector<RowKey> CachedState::keys_of(std::span<const std::uint32_t> numbers) const {
  std::vector<RowKey> keys;
  keys.reserve(numbers.size());
  for (const std::uint32_t number : numbers) keys.push_back(key(number));
  return keys;
}

Vectors CachedState::key_columns(std::span<const std::uint32_t> numbers) const {
  std::vector<Vector> columns = vectors_for(key_fields_);
  for (RowKey each : keys_of(numbers)) unpack_row(each.bytes, columns);
  return share(std::move(columns));
}

}  // namespace weir::rows
