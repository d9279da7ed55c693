#include <weir/rows/sorted_partitions.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <tuple>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/rows/prefetch_bytes.hpp>

namespace weir::rows {
namespace {

constexpr std::uint64_t kIndexEntriesInLine = 8;  // index entries per cache line
constexpr std::uint64_t kIndexedRowsInLine = 4;   // the index is at most half full

}  // namespace

void SortedPartitions::open(OperatorState& state, const Partitioning& partitioning, Listener listener) {
  constexpr std::size_t kOfPartition = 16;  // bytes, enough for two numbers
  constexpr std::size_t kOfKey = 32;
  const std::string name = partitioning.table_name("rows");
  listener_ = std::move(listener);
  task_ = state.scope().task;
  partitions_ = std::make_unique<RowTable>("partitions", StateScope{}, RowTable::Options{.inline_bytes = kOfPartition});
  if (listener_.on_disk) listener_.on_disk->by_partition = true;
  if (listener_.due) listener_.on_disk->due_in_memory = [this](Slot row) { return listener_.due(partition_of_stored(row)); };
  auto table =
      std::make_unique<RowTable>(name, state.scope(),
                                 RowTable::Options{.inline_bytes = inline_entry_bytes(partitioning.input->fields(), kOfKey + sizeof(Head)),
                                                   .forgetting = [this](const RowTable&, Slot row) { forgetting(row); },
                                                   .restored = [this](const RowTable&, Slot row) { restored(row); },
                                                   .on_disk = listener_.on_disk});
  table_ = table.get();
  RowTable::adopt(state, name, std::move(table));
}

/// Returns the lower half of a row's hash, chosen so that consecutive rows share a cache line of the table's index.
std::uint32_t SortedPartitions::index_hash(std::uint64_t arrival) const {
  const std::uint64_t line = hash_join(hash_integer(task_), arrival / kIndexedRowsInLine);
  return static_cast<std::uint32_t>(line * kIndexEntriesInLine + arrival % kIndexedRowsInLine * (kIndexEntriesInLine / kIndexedRowsInLine));
}

void SortedPartitions::prefetch(std::span<const RowKey> keys) {
  constexpr std::size_t kCachedRows = 1 << 12;  // a smaller table is in the cache anyway
  table_->fetch_all(keys);
  if (table_->size() < kCachedRows) return;
  std::array<std::uint64_t, 512> recent{};  // a filter of hashes; missing a duplicate only costs time
  coming_keys_.clear();
  for (const RowKey& key : keys) {
    if (std::exchange(recent[key.hash % recent.size()], key.hash) != key.hash) coming_keys_.push_back(key);
  }
  partitions_->prefetch(coming_keys_);
  coming_partitions_.clear();
  for (const RowKey& key : coming_keys_) {
    const Slot partition = partitions_->find(key);
    if (partition == kNoSlot) continue;
    __builtin_prefetch(&sequences_[partition]);
    coming_partitions_.push_back(partition);
  }
  prefetch_index(keys.size());
  prefetch_last_rows();
}

void SortedPartitions::prefetch_index(std::size_t rows) {
  coming_keys_.clear();
  for (std::size_t row = 0; row < rows; row += kIndexedRowsInLine) coming_keys_.push_back({index_hash(arrivals_ + row), {}});
  table_->prefetch(coming_keys_);
}

/// A new row is first compared with the last row of its partition. The loops are short, so that the processor overlaps their cache misses.
void SortedPartitions::prefetch_last_rows() {
  constexpr std::size_t kMostRows = 4096;  // a fraction of the L2 cache
  constexpr std::size_t kMostOfPartition = 16;
  const std::size_t wanted = std::clamp<std::size_t>(kMostRows / (coming_partitions_.size() + 1), 1, kMostOfPartition);
  coming_rows_.clear();
  for (const Slot partition : coming_partitions_) {
    const SlotSequence& rows = sequences_[partition];
    if (!rows.empty()) coming_rows_.push_back(rows.at(rows.size() - 1));
  }
  for (const Slot partition : coming_partitions_) {
    const SlotSequence& rows = sequences_[partition];
    if (!rows.empty()) rows.copy(rows.size() - std::min(wanted, rows.size()), rows.size() - 1, coming_rows_);
  }
  for (const Slot row : coming_rows_) {
    const std::string_view key = table_->key(row).bytes;
    prefetch_bytes({key.data(), key.size() + sizeof(Head)});  // the value follows the key
  }
}

Slot SortedPartitions::partition_of(const RowKey& key) {
  const auto [partition, made] = partitions_->find_or_add(key);
  if (made) {
    if (partition >= sequences_.size()) sequences_.resize(partition + 1);
    maybe_empty_.push_back(partition);
  }
  return partition;
}

void SortedPartitions::begin_key(Slot partition, const RowBatch& batch, std::size_t row) {
  key_ = partitions_->key(partition).bytes;
  append_sort_key(batch.columns, order_.columns, row, key_);
}

std::size_t SortedPartitions::count_before(Slot partition, std::string_view key) const {
  return sequences_[partition].count_while([&](Slot row) { return table_->key(row).bytes < key; });
}

std::size_t SortedPartitions::position_for(Slot partition, const RowBatch& batch, std::size_t row, std::size_t limit) {
  begin_key(partition, batch, row);
  const std::uint64_t arrival = __builtin_bswap64(order_.ties == RowOrder::Ties::LaterFirst ? ~arrivals_ : arrivals_);
  key_ += bytes_of_head(arrival);
  // The fast path: most rows of a Top-N rank below the last one, and most rows of an OVER are later than it.
  const std::size_t end = std::min(limit, sequences_[partition].size());
  if (end == 0 || table_->key(sequences_[partition].at(end - 1)).bytes < key_) return end;
  return count_before(partition, key_);
}

Slot SortedPartitions::insert(Slot partition, std::size_t position, const RowBatch& batch, std::size_t row, Head head) {
  value_.clear();
  pack_row(batch.columns, row, value_);
  const RowKey of_partition = partitions_->key(partition);
  head.partition_bytes = static_cast<std::uint32_t>(of_partition.bytes.size());
  head.row_bytes = static_cast<std::uint32_t>(value_.size());
  const std::uint64_t hash = of_partition.hash >> 32 << 32 | index_hash(arrivals_++);
  const Slot slot = table_->find_or_add({hash, key_}, sizeof head + value_.size()).first;
  const std::span<char> value = table_->edit(slot);
  head_in<Head>(value) = head;
  value_.copy(value.data() + sizeof head, value_.size());
  link(partition, position, slot);
  return slot;
}

SortedPartitions::Entry SortedPartitions::make_entry(Slot partition, const RowBatch& batch, std::size_t row, Head head) {
  value_.assign(sizeof head, '\0');
  pack_row(batch.columns, row, value_);
  head.partition_bytes = static_cast<std::uint32_t>(key_of(partition).bytes.size());
  head.row_bytes = static_cast<std::uint32_t>(value_.size() - sizeof head);
  bytes_of_head(head).copy(value_.data(), sizeof head);
  ++arrivals_;
  return {std::string_view(key_).substr(head.partition_bytes), value_};
}

Slot SortedPartitions::insert_stored(Slot partition, std::string_view order, std::string_view value) {
  const RowKey of_partition = key_of(partition);
  key_.assign(of_partition.bytes).append(order);
  const Slot row = table_->find_or_add(key_in(of_partition.hash, key_), value.size()).first;
  table_->assign(row, value);
  restored(row);
  return row;
}

std::optional<std::size_t> SortedPartitions::find(Slot partition, const RowBatch& batch, std::size_t row) {
  constexpr std::size_t kFewTies = 16;  // this many ties are searched linearly
  begin_key(partition, batch, row);
  value_.clear();
  pack_row(batch.columns, row, value_);
  const SlotSequence& sequence = sequences_[partition];
  const std::size_t first = count_before(partition, key_);
  for (std::size_t position = first; position < first + kFewTies; ++position) {
    if (position == sequence.size() || sort_key(sequence.at(position)) != key_) return std::nullopt;
    if (this->row(sequence.at(position)) == value_) return position;
  }
  return find_by_index(partition);
}

bool SortedPartitions::ByContent::is_less(const Content& a, const Content& b) {
  return std::tie(a.sort_key, a.row, a.key) < std::tie(b.sort_key, b.row, b.key);
}

std::optional<std::size_t> SortedPartitions::find_by_index(Slot partition) {
  const auto [entry, made] = indexes_.try_emplace(partition, ByContent{this});
  ContentIndex& index = entry->second;
  if (made) {
    std::vector<Slot> all;
    sequences_[partition].copy(0, sequences_[partition].size(), all);
    index.insert(all.begin(), all.end());
  }
  const auto found = index.lower_bound(ByContent::Content{key_, value_, {}});
  if (found == index.end() || sort_key(*found) != key_ || row(*found) != value_) return std::nullopt;
  return position_of(partition, *found);
}

std::size_t SortedPartitions::position_of(Slot partition, Slot row) const { return count_before(partition, table_->key(row).bytes); }

void SortedPartitions::link(Slot partition, std::size_t position, Slot row) {
  sequences_[partition].insert(position, row);
  if (const auto index = indexes_.find(partition); index != indexes_.end()) index->second.insert(row);
}

Slot SortedPartitions::unlink(Slot partition, std::size_t position) {
  const Slot row = sequences_[partition].erase(position);
  if (const auto index = indexes_.find(partition); index != indexes_.end()) index->second.erase(row);
  if (sequences_[partition].empty()) maybe_empty_.push_back(partition);
  return row;
}

Slot SortedPartitions::take(Slot partition, std::size_t position) { return taken_.emplace_back(unlink(partition, position)); }

void SortedPartitions::take_all(Slot partition) {
  sequences_[partition].copy(0, sequences_[partition].size(), taken_);
  sequences_[partition] = {};
  indexes_.erase(partition);
  maybe_empty_.push_back(partition);
}

void SortedPartitions::release() {
  for (const Slot row : taken_) table_->erase(row);
  taken_.clear();
  for (const Slot partition : maybe_empty_) drop_if_empty(partition);
  maybe_empty_.clear();
}

void SortedPartitions::drop_if_empty(Slot partition) {
  if (!sequences_[partition].empty() || !partitions_->is_live(partition)) return;
  listener_.gone(partition);
  sequences_[partition] = {};
  indexes_.erase(partition);
  partitions_->erase(partition);
}

void SortedPartitions::set_note(Slot row, std::string_view note) {
  const std::size_t begin = sizeof(Head) + head(row).row_bytes;
  note.copy(table_->resize(row, begin + note.size()).data() + begin, note.size());
}

Slot SortedPartitions::partition_of_stored(Slot row) {
  const RowKey key = table_->key(row);
  return partition_of(key_in(key.hash, key.bytes.substr(0, head(row).partition_bytes)));
}

void SortedPartitions::restored(Slot row) {
  std::uint64_t arrival = 0;
  std::memcpy(&arrival, table_->key(row).bytes.data() + sort_key(row).size(), sizeof arrival);
  arrival = __builtin_bswap64(order_.ties == RowOrder::Ties::LaterFirst ? ~arrival : arrival);
  arrivals_ = std::max(arrivals_, arrival + 1);
  const Slot partition = partition_of_stored(row);
  link(partition, position_of(partition, row), row);
  if (!maybe_empty_.empty() && maybe_empty_.back() == partition) maybe_empty_.pop_back();
  listener_.restored(partition, head(row));
}

void SortedPartitions::forgetting(Slot row) {
  const Slot partition = partition_of_stored(row);
  unlink(partition, position_of(partition, row));
  release();
}

}  // namespace weir::rows
