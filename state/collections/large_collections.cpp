#include <weir/state/large_collections.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

#include <weir/base/operator_warning.hpp>
#include <weir/base/text.hpp>
#include <weir/state/overflow_entries.hpp>
#include <weir/state/overflow_rows.hpp>
#include <weir/state/state_disk.hpp>
#include <weir/state/state_table.hpp>

namespace weir {
namespace {

// Reading a smaller page costs about as much as reading a head and one entry.
constexpr std::size_t kLargeCollectionEntries = 32;
constexpr std::size_t kLargeCollectionBytes = 16 << 10;

std::uint64_t hash_in(const void* array, std::size_t offset_bytes) {
  std::uint64_t hash = 0;
  std::memcpy(&hash, static_cast<const std::byte*>(array) + offset_bytes, sizeof hash);
  return hash;
}

CollectionHeads& declare_collection_heads(OperatorState& state, const LargeCollections::Declaration& declaration) {
  const std::string name = std::string(kOnlyOnDisk) + "large keys of " + declaration.name;
  declare_time_to_live(state, name, declaration.options, declaration.clock);
  CollectionHeads::DuesOf dues;
  if (declaration.options.time_to_live) dues = [](const StateKey&, const Kept<CollectionHead>& head) { return expiry_at(head.expires_ms); };
  return state.large_table<StateKey, Kept<CollectionHead>>(name, [&](CollectionHeads& heads) { heads.page_by(PageBy::Group, dues); });
}

}  // namespace

LargeCollections& LargeCollections::declare(CellContext& context, CollectionTable& table, const Declaration& declaration) {
  table.large_keys_ = std::make_unique<LargeCollections>(context, table, declaration);
  return *table.large_keys_;
}

LargeCollections::LargeCollections(CellContext& context, CollectionTable& table, const Declaration& declaration)
    : name_(declaration.name),
      scope_(context.state().scope()),
      rows_(context.rows()),
      table_(table),
      expiry_(context, declaration.options),
      time_to_live_(declaration.options.time_to_live) {
  OperatorState& state = context.state();
  declare_time_to_live(state, overflow_name(name_), declaration.options, declaration.clock);
  entries_ = &state.declare(overflow_name(name_), std::make_unique<OverflowEntries>(state, name_, declaration.type));
  entries_->before_freeze = [this] { current_ ? current_->close() : take_restored(); };
  if (scope_.disk == nullptr) return;
  heads_ = &declare_collection_heads(state, declaration);
  current_.emplace(*entries_, *heads_, expiry_);
}

void LargeCollections::take_restored() {
  if (heads_ != nullptr) return;
  entries_->take_restored([this](const StateChunk& chunk) { table_.restore(chunk); });
  table_.finish_restore();
}

bool LargeCollections::may_have_keys() const { return heads_->size() > 0 || heads_->is_on_disk(); }

/// The page of a large key is empty, but until the next compaction the store may hold all its former entries and their tombstones.
void LargeCollections::fetch(PageHashes hashes) {
  if (!table_.is_on_disk() && !heads_->is_on_disk()) return;
  std::vector<Lookup> keys(hashes.count);
  for (std::size_t i = 0; i < keys.size(); ++i) keys[i].hash = hash_in(hashes.first, i * hashes.distance_bytes);
  heads_->fetch_all(keys);
  if (heads_->size() > 0) {
    std::erase_if(keys, [this](const Lookup& key) {
      bool has_head = false;
      heads_->for_each_in(key.hash, [&](const StateKey&, const Kept<CollectionHead>&) { has_head = true; });
      return has_head;
    });
  }
  table_.fetch_all(keys);
}

void LargeCollections::begin_record(const StateKey& key) {
  if (!may_have_keys()) return;
  if (heads_->find(key) == nullptr) return table_.fetch(key.group);  // fetch() skips the page if a large key has the same hash
  current_->open(key);
  table_.large_ = &*current_;
}

void LargeCollections::end_record() {
  if (table_.large_ != nullptr) {
    warn_of_pins();
    current_->close();
    table_.large_ = nullptr;
    remove_if_empty(current_->key());
  } else if (const std::uint32_t slot = rows_.current_slot(); slot != KeyRows::kNone && is_large(slot, Residence::Cached)) {
    move_out(slot);
  }
  for (; !loaded_.empty(); loaded_.pop_back()) {
    for (const std::uint32_t slot : std::vector(rows_.slots_of(loaded_.back()))) {
      if (is_large(slot, Residence::Loaded)) move_out(slot);
    }
  }
}

void LargeCollections::note_loaded(const StateChunk& chunk) {
  const auto hash_at = [&](std::size_t row) { return hash_in(chunk.block.columns.front().data.data(), row * sizeof(std::uint64_t)); };
  const std::size_t row_bytes = chunk.block.size_bytes() / std::max(1U, chunk.block.rows);
  for (std::size_t first = 0, end = 0; first < chunk.block.rows; first = end) {
    while (end < chunk.block.rows && hash_at(end) == hash_at(first)) ++end;
    if (end - first >= kLargeCollectionEntries || (end - first) * row_bytes >= kLargeCollectionBytes) loaded_.push_back(hash_at(first));
  }
}

/// A key that stays cached is faster in the ordinary table, so it is moved only when it takes a noticeable share of the memory.
bool LargeCollections::is_large(std::uint32_t slot, Residence residence) const {
  constexpr std::uint64_t kKeysInMemory = 16;     // the table spills at a quarter of the memory, and one page should be far smaller
  constexpr std::uint64_t kKeysAfterSpill = 256;  // eviction would spare keys of twice this size even beyond the budget
  const CollectionTable::ChainSize size = table_.size_at(slot);
  if (size.entries < 2 || (size.entries < kLargeCollectionEntries && size.bytes < kLargeCollectionBytes)) return false;
  const std::uint64_t keys = table_.is_on_disk() ? kKeysAfterSpill : kKeysInMemory;
  return residence == Residence::Loaded || size.bytes >= scope_.disk->memory.limit_bytes() / keys;
}

void LargeCollections::move_out(std::uint32_t slot) {
  current_->open(rows_.key(slot));
  heads_->edit(current_->key()).expires_ms = next_sweep_ms();
  table_.take_entries(slot, [this](const StateChunk& chunk) {
    entries_->packer().for_each_entry(
        chunk, [this](const StateKey&, const AnyEntry& entry, std::int64_t expires_ms) { current_->add_moved(entry, expires_ms); });
  });
}

void LargeCollections::remove_if_empty(const StateKey& key) {
  if (heads_->find(key)->value.size > 0) return;
  heads_->erase(key);
  table_.fetch(key.group);  // the key may occur again in this batch
}

void LargeCollections::warn_of_pins() {
  constexpr std::uint64_t kWorthAWarningBytes = 16 << 20;
  const std::size_t bytes = current_->pinned_bytes();
  if (bytes < std::max(kWorthAWarningBytes, scope_.disk->memory.limit_bytes() / 4) || std::exchange(has_warned_, true)) return;
  warn(scope_.operator_name, "one record held references to " + bytes_text(bytes) + " of state '" + name_ +
                                 "', which had to stay in memory. To iterate over a large list or map in constant memory, let the visitor "
                                 "take its arguments by value, with their types spelled out");
}

/// A sweep reads all entries of its key. At this interval, each entry is read up to three times after its last write.
std::int64_t LargeCollections::next_sweep_ms() const {
  if (!time_to_live_) return Kept<CollectionHead>::kForEver;
  return (ProcessingTime{expiry_.now_ms()} + std::max(*time_to_live_ / 2, Duration(1))).ms;
}

void LargeCollections::find_due_keys(std::size_t budget) {
  const std::int64_t now_ms = expiry_.now_ms();
  std::vector<StateKey> due;
  const auto note_if_due = [&](const StateKey& key, const Kept<CollectionHead>& head) {
    if (head.expires_ms <= now_ms) due.push_back(key);
    return false;
  };
  swept_head_ = heads_->erase_some(swept_head_, budget, note_if_due);
  heads_->erase_due(kByClock, now_ms, budget, note_if_due);
  for (StateKey& key : due) {
    if (std::exchange(heads_->edit(key).expires_ms, next_sweep_ms()) <= now_ms) sweeps_.push_back({std::move(key)});
  }
}

void LargeCollections::expire_some(std::size_t budget) {
  constexpr std::size_t kLooksPerAddedEntry = 4;  // so that the sweeps keep up with records that add many entries
  if (!time_to_live_ || !may_have_keys()) return;
  budget += kLooksPerAddedEntry * current_->take_added();
  if (sweeps_.empty()) find_due_keys(budget);
  while (budget > 0 && !sweeps_.empty()) {
    Sweep& sweep = sweeps_.front();
    LargeCollection::Swept swept;
    if (heads_->find(sweep.key) != nullptr) {
      current_->open(sweep.key);
      swept = current_->erase_expired(sweep.position, budget);
      remove_if_empty(sweep.key);
    }
    budget -= swept.entries;
    if (swept.next) sweep.position = *std::move(swept.next);
    else sweeps_.pop_front();
  }
}

}  // namespace weir
