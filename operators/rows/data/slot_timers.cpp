#include <weir/rows/slot_timers.hpp>

#include <utility>

namespace weir::rows {

void SlotTimers::set(Slot slot, std::int64_t time) {
  if (slot >= timers_.size()) timers_.resize(std::size_t{slot} + 1);
  if (is_due_at(slot, time)) return;
  set_ += timers_[slot].set ? 0 : 1;
  timers_[slot] = {time, true};
  buckets_.try_emplace(buckets_.end(), time)->second.slots.push_back(slot);  // times mostly increase
  constexpr std::size_t kFewOutdated = 1024;                                 // not worth a pass over all buckets
  if (++listed_ > 2 * set_ + kFewOutdated) drop_outdated();
}

void SlotTimers::cancel(Slot slot) {
  if (slot < timers_.size() && std::exchange(timers_[slot].set, false)) --set_;
}

std::optional<std::int64_t> SlotTimers::time_of(Slot slot) const {
  if (slot >= timers_.size() || !timers_[slot].set) return std::nullopt;
  return timers_[slot].time;
}

std::optional<std::int64_t> SlotTimers::earliest_in_memory() {
  for (auto first = buckets_.begin(); first != buckets_.end(); first = buckets_.erase(first)) {
    auto& [time, bucket] = *first;
    for (; bucket.taken < bucket.slots.size(); ++bucket.taken, --listed_) {
      if (is_due_at(bucket.slots[bucket.taken], time)) return time;
    }
  }
  return std::nullopt;
}

bool SlotTimers::wake_some(std::int64_t time) {
  if (table_ == nullptr || !table_->is_due_on_disk(DueLane::First, time)) return false;
  const std::optional<std::int64_t> first = earliest_in_memory();
  if (first && *first <= table_->next_on_disk(DueLane::First)->time) return false;
  table_->wake(DueLane::First, time);
  return true;
}

Slot SlotTimers::take_due(std::int64_t time) {
  if (const auto due = earliest_in_memory(); !due || *due > time) return kNoSlot;
  const Bucket& bucket = buckets_.begin()->second;
  const Slot slot = bucket.slots[bucket.taken];
  cancel(slot);
  return slot;
}

void SlotTimers::drop_outdated() {
  std::map<std::int64_t, Bucket> kept;
  for (const auto& [time, bucket] : buckets_) {
    for (const Slot slot : std::span(bucket.slots).subspan(bucket.taken)) {
      if (!is_due_at(slot, time)) continue;
      kept.try_emplace(kept.end(), time)->second.slots.push_back(slot);
      timers_[slot].set = false;  // temporarily, since the slot may be listed twice
    }
  }
  buckets_ = std::move(kept);
  for (const auto& [time, bucket] : buckets_) {
    for (const Slot slot : bucket.slots) timers_[slot].set = true;
  }
  listed_ = set_;
}

}  // namespace weir::rows
