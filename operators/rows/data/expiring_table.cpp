#include <weir/rows/expiring_table.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

namespace weir::rows {

ExpiringTable::ExpiringTable(OperatorContext& context, const std::string& name, std::optional<Duration> time_to_live,
                             RowTable::OnDisk on_disk)
    : context_(context), time_to_live_(time_to_live) {
  OperatorState& state = context.state();
  if (!time_to_live) {
    entries_ = &RowTable::declare(state, name, {.on_disk = std::move(on_disk)});
    return;
  }
  end_of_restored_ = (context.now() + *time_to_live).ms;
  if (state.scope().disk != nullptr) {
    stored_ends_ =
        &RowTable::declare(state, std::string(kOnlyOnDisk) + "ends of " + name, {.usual_bytes = 24, .on_disk = RowTable::OnDisk()});
  }
  on_disk = {.due = [this, life = *time_to_live](std::string_view, std::string_view) { return (context_.now() + life).ms; },
             .due_in_memory = [this](Slot slot) { return ends_.time_of(slot); },
             .form = std::to_string(time_to_live->count())};
  entries_ = &RowTable::declare(state, name,
                                {.forgetting = [this](const RowTable& table, Slot slot) { on_forgetting(table, slot); },
                                 .restored = [this](const RowTable& table, Slot slot) { on_restored(table, slot); },
                                 .on_disk = std::move(on_disk)});
  ends_.follow(*entries_);
  if (const auto next = ends_.earliest()) context.wake_at({*next});
}

void ExpiringTable::on_restored(const RowTable& table, Slot slot) {
  if (!table.is_paging()) end_of_restored_ = (context_.now() + *time_to_live_).ms;
  std::int64_t end = end_of_restored_;
  if (const Slot stored = table.is_paging() ? stored_ends_->find(table.key(slot)) : kNoSlot; stored != kNoSlot) {
    std::memcpy(&end, stored_ends_->value(stored).data(), sizeof end);
    end = std::max(end, end_of_restored_);
  }
  ends_.set(slot, end);
  context_.wake_at({end});
}

void ExpiringTable::on_forgetting(const RowTable& table, Slot slot) {
  const std::int64_t end = ends_.time_of(slot).value_or(end_of_restored_);
  ends_.cancel(slot);
  if (!table.is_paging() || end <= end_of_restored_) return;
  const Slot stored = stored_ends_->find_or_add(table.key(slot), sizeof end).first;
  if (std::memcmp(stored_ends_->value(stored).data(), &end, sizeof end) != 0)
    std::memcpy(stored_ends_->edit(stored).data(), &end, sizeof end);
}

void ExpiringTable::fetch_from_disk(std::span<const RowKey> keys) {
  if (stored_ends_ != nullptr) stored_ends_->fetch_all(keys);
  entries_->fetch_all(keys);
  if (time_to_live_) expire_in_memory(context_.now());
}

void ExpiringTable::prolong(Slot slot, ProcessingTime now) {
  const ProcessingTime end = now + *time_to_live_;
  ends_.set(slot, end.ms);
  context_.wake_at(end);
}

void ExpiringTable::erase(Slot slot) {
  ends_.cancel(slot);
  if (const Slot stored = stored_ends_ != nullptr ? stored_ends_->find(entries_->key(slot)) : kNoSlot; stored != kNoSlot)
    stored_ends_->erase(stored);
  entries_->erase(slot);
}

void ExpiringTable::expire_in_memory(ProcessingTime now) {
  for (Slot slot = ends_.take_due(now.ms); slot != kNoSlot; slot = ends_.take_due(now.ms)) erase(slot);
}

void ExpiringTable::expire(ProcessingTime now) {
  ends_.wake_some(now.ms);
  expire_in_memory(now);
  if (const auto next = ends_.earliest()) context_.wake_at({*next});
}

}  // namespace weir::rows
