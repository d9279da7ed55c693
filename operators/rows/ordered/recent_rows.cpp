#include <weir/rows/recent_rows.hpp>

#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

void RecentRows::open(OperatorState& state, const std::string& name, const Fields& fields) {
  constexpr std::size_t kOfKeyAndTime = 32;  // bytes
  table_ = &RowTable::declare(
      state, name, {.inline_bytes = inline_entry_bytes(fields, kOfKeyAndTime), .on_disk = RowTable::OnDisk{.by_partition = true}});
}

RowKey RecentRows::key_of(const RowKey& partition, std::int64_t number) {
  key_ = partition.bytes;
  key_ += bytes_of_head(number);
  return key_in(partition.hash, key_);
}

Slot RecentRows::slot_of(const RowKey& partition, std::int64_t number) {
  const Slot slot = table_->find(key_of(partition, number));
  WEIR_CHECK(slot != kNoSlot, "a recent row of a partition is missing:", number);
  return slot;
}

void RecentRows::add(const RowKey& partition, std::int64_t number, const Row& row) {
  const std::span<char> value = table_->edit(table_->find_or_add(key_of(partition, number), sizeof row.time + row.bytes.size()).first);
  head_in<std::int64_t>(value) = row.time;
  row.bytes.copy(value.data() + sizeof row.time, row.bytes.size());
}

RecentRows::Row RecentRows::at(const RowKey& partition, std::int64_t number) {
  const std::string_view value = table_->value(slot_of(partition, number));
  return {head_in<std::int64_t>(value), value.substr(sizeof(std::int64_t))};
}

void RecentRows::erase(const RowKey& partition, std::int64_t first, std::int64_t end) {
  for (std::int64_t number = first; number < end; ++number) table_->erase(slot_of(partition, number));
}

}  // namespace weir::rows
