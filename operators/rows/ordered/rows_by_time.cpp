#include <weir/rows/rows_by_time.hpp>

#include <algorithm>
#include <functional>

#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/partitioned_operator.hpp>

namespace weir::rows {

void RowsByTime::open(OperatorState& state, const std::string& name, const Fields& fields) {
  constexpr std::size_t kFewOutdated = 1024;  // not worth a pass over all slots
  fields_ = fields;
  RowTable::OnDisk disk{.due = [](std::string_view, std::string_view value) { return head_in<std::int64_t>(value); }};
  disk.evicted = [this] { restored_ = restored_ || heap_.size() > 2 * table_->size() + kFewOutdated; };
  table_ = &RowTable::declare(state, name,
                              {.inline_bytes = inline_entry_bytes(fields, sizeof(Key) + sizeof(std::int64_t)),
                               .forgetting = [this](const RowTable& table, Slot) { restored_ = restored_ || !table.is_paging(); },
                               .restored = [this](const RowTable& table, Slot slot) { on_restored(table, slot); },
                               .on_disk = std::move(disk)});
  if (state.scope().disk != nullptr) stored_arrivals_ = &state.list<std::uint64_t>(std::string(kOnlyOnDisk) + "arrivals", ChunkKind::Union);
  catch_up();
}

void RowsByTime::catch_up() {
  if (stored_arrivals_ != nullptr && !stored_arrivals_->empty()) arrivals_ = std::max(arrivals_, std::ranges::max(*stored_arrivals_));
}

void RowsByTime::before_snapshot() {
  if (stored_arrivals_ != nullptr) *stored_arrivals_ = {arrivals_};
}

RowsByTime::HeapEntry RowsByTime::entry_of(const RowTable& table, Slot slot) {
  return {head_in<std::int64_t>(table.value(slot)), head_in<Key>(table.key(slot).bytes).arrival, slot};
}

void RowsByTime::on_restored(const RowTable& table, Slot slot) {
  const HeapEntry entry = entry_of(table, slot);
  arrivals_ = std::max(arrivals_, entry.arrival + 1);
  if (table.is_paging()) push(entry);
  else restored_ = true;
}

void RowsByTime::read_restored() {
  restored_ = false;
  heap_.clear();
  for (Slot slot = 0; slot < table_->slots(); ++slot) {
    if (table_->is_live(slot)) heap_.push_back(entry_of(*table_, slot));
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
  push({time, key.arrival, slot});
}

inline void RowsByTime::push(const HeapEntry& entry) {
  heap_.push_back(entry);
  std::push_heap(heap_.begin(), heap_.end(), std::greater<>());
}

/// A row that has returned from disk to its old slot is in the heap twice.
inline RowsByTime::HeapEntry RowsByTime::pop() {
  const HeapEntry first = heap_.front();
  do {
    std::pop_heap(heap_.begin(), heap_.end(), std::greater<>());
    heap_.pop_back();
  } while (!heap_.empty() && heap_.front() == first);
  return first;
}

/// Loads rows from disk until the heap begins with the earliest row overall, if that is due at `time`.
void RowsByTime::wake_first(std::int64_t time) {
  const auto is_there = [this](const HeapEntry& entry) { return table_->is_live(entry.slot) && entry_of(*table_, entry.slot) == entry; };
  while (true) {
    while (!heap_.empty() && !is_there(heap_.front())) pop();
    if (!table_->is_due_on_disk(DueLane::First, heap_.empty() ? time : std::min(time, heap_.front().time))) return;
    table_->wake(DueLane::First, time);
  }
}

bool RowsByTime::any_due(std::int64_t time) {
  if (restored_) read_restored();
  if (table_->is_on_disk()) wake_first(time);
  return !heap_.empty() && heap_.front().time <= time;
}

RowsByTime::Due RowsByTime::take(std::int64_t time, std::size_t enough) {
  Due due;
  for (std::size_t bytes = 0; any_due(due.times.size() < enough && bytes < kStepBytes ? time : due.times.back());
       bytes += rows_.back().size()) {
    const HeapEntry first = pop();
    due.times.push_back(first.time);
    taken_.push_back(first.slot);
    rows_.push_back(table_->value(first.slot).substr(sizeof time));
  }
  due.columns = unpacked_columns(fields_, rows_);
  for (const Slot slot : taken_) table_->erase(slot);
  taken_.clear();
  return due;
}

}  // namespace weir::rows
