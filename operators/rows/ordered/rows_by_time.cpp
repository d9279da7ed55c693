#include <weir/rows/rows_by_time.hpp>

#include <algorithm>
#include <functional>

#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

void RowsByTime::open(OperatorState& state, const std::string& name, const Fields& fields) {
  fields_ = fields;
  const auto outdate = [this](const RowTable&, Slot) { restored_ = true; };
  table_ = &RowTable::declare(
      state, name,
      {.usual_bytes = usual_entry_bytes(fields, sizeof(Key) + sizeof(std::int64_t)), .forgetting = outdate, .restored = outdate});
}

void RowsByTime::read_restored() {
  restored_ = false;
  heap_.clear();
  for (Slot slot = 0; slot < table_->slots(); ++slot) {
    if (!table_->is_live(slot)) continue;
    heap_.push_back({head_in<std::int64_t>(table_->value(slot)), head_in<Key>(table_->key(slot).bytes).arrival, slot});
    arrivals_ = std::max(arrivals_, heap_.back().arrival + 1);
  }
  std::make_heap(heap_.begin(), heap_.end(), std::greater<>());
}

void RowsByTime::add(std::int64_t time, std::uint64_t partition_hash, std::string_view row) {
  if (restored_) read_restored();
  const Key key{partition_hash >> 32U, arrivals_++};
  const Slot slot = table_->find_or_add(key_in(partition_hash, bytes_of_head(key)), sizeof time + row.size()).first;
  const std::span<char> value = table_->edit(slot);
  head_in<std::int64_t>(value) = time;
  row.copy(value.data() + sizeof time, row.size());
  heap_.push_back({time, key.arrival, slot});
  std::push_heap(heap_.begin(), heap_.end(), std::greater<>());
}

bool RowsByTime::any_due(std::int64_t time) {
  if (restored_) read_restored();
  return !heap_.empty() && heap_.front().time <= time;
}

RowsByTime::Due RowsByTime::take(std::int64_t time, std::size_t enough) {
  Due due;
  while (any_due(due.times.size() < enough ? time : due.times.back())) {
    std::pop_heap(heap_.begin(), heap_.end(), std::greater<>());
    due.times.push_back(heap_.back().time);
    taken_.push_back(heap_.back().slot);
    rows_.push_back(table_->value(taken_.back()).substr(sizeof time));
    heap_.pop_back();
  }
  due.columns = unpacked_columns(fields_, rows_);
  for (const Slot slot : taken_) table_->erase(slot);
  taken_.clear();
  return due;
}

}  // namespace weir::rows
