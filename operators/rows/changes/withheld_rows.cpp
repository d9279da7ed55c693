#include <weir/rows/withheld_rows.hpp>

#include <algorithm>
#include <vector>

#include <weir/rows/packed_emitter.hpp>

namespace weir::rows {

WithheldRows::WithheldRows(OperatorState& state, const std::string& name) {
  table_ = &RowTable::declare(state, name,
                              {.forgetting = [this](const RowTable&, Slot slot) { waiting_.cancel(slot); },
                               .restored = [this](const RowTable&, Slot slot) { waiting_.set(slot, 0); },
                               .on_disk = RowTable::OnDisk{.due = [](std::string_view, std::string_view) { return 0; }}});
  waiting_.follow(*table_);
}

WithheldRows::Value WithheldRows::read(Slot slot) const {
  return stored_as<Value>(table_->value(slot), "a buffered row in the state is corrupt");
}

bool WithheldRows::withhold(const RowKey& key, std::string_view row, Sign sign) {
  const RowKey whole = key_in(key.hash, key_.assign(key.bytes).append(row));
  const Slot slot = sign > 0 ? table_->find_or_add(whole, sizeof(Value)).first : table_->find(whole);
  if (slot == kNoSlot) return false;
  const Value value{read(slot).count + sign, std::ssize(key.bytes)};
  if (value.count > 0) {
    table_->store(slot, value);
    waiting_.set(slot, 0);
  } else {
    waiting_.cancel(slot);
    table_->erase(slot);
  }
  return true;
}

Progress WithheldRows::release(std::size_t most, const std::function<void(std::span<const std::string_view>)>& emit) {
  std::vector<std::string_view> rows;
  std::vector<Slot> emptied;
  waiting_.wake_some(0);
  for (std::size_t bytes = 0; rows.size() < most && bytes < kStepBytes;) {
    const Slot slot = waiting_.take_due(0);
    if (slot == kNoSlot) break;
    Value value = read(slot);
    const std::size_t copies = std::min(static_cast<std::size_t>(value.count), most - rows.size());
    value.count -= static_cast<std::int64_t>(copies);
    table_->store(slot, value);
    if (value.count > 0) waiting_.set(slot, 0);
    else emptied.push_back(slot);
    rows.insert(rows.end(), copies, table_->key(slot).bytes.substr(static_cast<std::size_t>(value.key_bytes)));
    bytes += copies * rows.back().size();
  }
  emit(rows);
  for (const Slot slot : emptied) table_->erase(slot);
  return waiting_.earliest() ? Progress::More : Progress::Done;
}

}  // namespace weir::rows
