#include <weir/lake/upsert_buffer.hpp>

#include <algorithm>
#include <array>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/lake/partitioning.hpp>

namespace weir::lake {

UpsertBuffer::UpsertBuffer(ParquetField schema, std::vector<std::size_t> key)
    : schema_(std::move(schema)), key_(std::move(key)), rows_(schema_) {
  for (const std::size_t column : key_) key_schema_.children.push_back(schema_.children[column]);
}

void UpsertBuffer::add(const ParquetColumn& rows, std::span<const std::int8_t> signs) {
  constexpr std::size_t kRowsPerKey = 3;  // so that two rows are added for each that is copied
  const std::size_t first = rows_.size();
  for (std::size_t row = 0; row < rows.size(); ++row) add_row(rows, row, signs.empty() || signs[row] > 0 ? Fate::Written : Fate::Deleted);
  index_rows(first);
  if (rows_.size() > kRowsPerKey * keys_) drop_superseded();
}

void UpsertBuffer::add_row(const ParquetColumn& rows, std::size_t row, Fate fate) {
  rows_.add(rows, row);
  fates_.push_back(fate);
  for (const std::size_t column : key_) {  // times that are stored alike are one key
    const ParquetField& field = schema_.children[column];
    if (field.unit_ns >= field.stored_unit_ns) continue;
    Int128& time = rows_.children[column].integers.back();
    time = in_unit(in_unit(time, field.unit_ns, field.stored_unit_ns), field.stored_unit_ns, field.unit_ns);
  }
}

/// A lookup misses the cache for its slot, and again for the key of the slot's row. The misses of several lookups overlap.
void UpsertBuffer::index_rows(std::size_t first) {
  constexpr std::size_t kOverlappedLookups = 32;  // more than a core has outstanding cache misses
  std::array<Slot, kOverlappedLookups> batch;
  const ParquetColumn& key = rows_.children[key_.front()];
  while (first < rows_.size()) {
    const std::span added(batch.data(), std::min(batch.size(), rows_.size() - first));
    while (2 * (keys_ + added.size()) > index_.size()) grow_index();
    for (Slot& one : added) {
      one = {hash_of_key(first), static_cast<std::uint32_t>(first)};
      __builtin_prefetch(&index_[one.hash & (index_.size() - 1)]);
      ++first;
    }
    for (const Slot& one : added) {
      const std::uint32_t row = index_[one.hash & (index_.size() - 1)].row;
      if (row == kEmpty) continue;
      __builtin_prefetch(&key.nulls[row]);
      if (key.integers.empty()) __builtin_prefetch(&key.ends[row]);
      else __builtin_prefetch(&key.integers[row]);
    }
    for (const Slot& one : added) index_row(one);
  }
}

void UpsertBuffer::index_row(Slot added) {
  for (std::size_t probe = added.hash;; ++probe) {
    Slot& slot = index_[probe & (index_.size() - 1)];
    const auto is_equal = [&](std::size_t column) { return has_equal_values(rows_.children[column], slot.row, added.row); };
    if (slot.row == kEmpty) ++keys_;
    else if (slot.hash == added.hash && std::ranges::all_of(key_, is_equal)) fates_[slot.row] = Fate::Superseded;
    else continue;
    slot = added;
    return;
  }
}

std::uint32_t UpsertBuffer::hash_of_key(std::size_t row) const {
  std::uint64_t hash = 0;
  for (const std::size_t index : key_) {
    const ParquetColumn& column = rows_.children[index];
    if (column.nulls[row] != 0) continue;
    hash = hash_integer(hash + (column.integers.empty() ? hash_bytes(column.text(row)) : static_cast<std::uint64_t>(column.integers[row])));
  }
  return static_cast<std::uint32_t>(hash >> 32);
}

void UpsertBuffer::grow_index() {
  constexpr std::size_t kLeastSlots = 16;
  for (const Slot& slot : std::exchange(index_, std::vector<Slot>(std::max(kLeastSlots, 2 * index_.size())))) {
    if (slot.row == kEmpty) continue;
    std::size_t probe = slot.hash;
    while (index_[probe & (index_.size() - 1)].row != kEmpty) ++probe;
    index_[probe & (index_.size() - 1)] = slot;
  }
}

void UpsertBuffer::drop_superseded() {
  const ParquetColumn before = std::exchange(rows_, ParquetColumn(schema_));
  std::vector<std::uint32_t> moved_to(before.size());
  for (std::size_t row = 0; row < before.size(); ++row) {
    moved_to[row] = static_cast<std::uint32_t>(rows_.size());
    if (fates_[row] != Fate::Superseded) rows_.add(before, row);
  }
  std::erase(fates_, Fate::Superseded);
  for (Slot& slot : index_) {
    if (slot.row != kEmpty) slot.row = moved_to[slot.row];
  }
}

std::size_t UpsertBuffer::held_bytes() const { return rows_.held_bytes() + fates_.capacity() + index_.size() * sizeof(Slot); }

void UpsertBuffer::drain(const std::function<void(const ParquetColumn& keys, const ParquetColumn& rows)>& write) {
  constexpr std::size_t kBatchRows = 4096;
  for (std::size_t row = 0; row < rows_.size();) {
    ParquetColumn keys(key_schema_);
    ParquetColumn live(schema_);
    for (; row < rows_.size() && keys.size() < kBatchRows; ++row) {
      if (fates_[row] == Fate::Superseded) continue;
      if (fates_[row] == Fate::Written) live.add(rows_, row);
      keys.nulls.push_back(0);
      for (std::size_t i = 0; i < key_.size(); ++i) keys.children[i].add(rows_.children[key_[i]], row);
    }
    write(keys, live);
  }
  *this = UpsertBuffer(schema_, key_);
}

}  // namespace weir::lake
