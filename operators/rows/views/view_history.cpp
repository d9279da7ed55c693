#include <weir/rows/view_history.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

#include <weir/rows/view_rows.hpp>

namespace weir::rows {

void ViewHistory::add(const RowKey& key) {
  const auto [slot, is_new] = table_.find_or_add(key, sizeof(std::int64_t));
  entries_.resize(table_.slots());
  if (is_new) {
    entries_[slot] = {epoch_, epoch_};
    indexes_.add(slot);
  }
  set_count(slot, count_of(slot) + 1);
}

void ViewHistory::retract(const RowKey& key) {
  const Slot slot = table_.find(key);
  if (slot == kNoSlot || count_of(slot) == 0) return;
  entries_.resize(table_.slots());
  if (count_of(slot) == 1 && entries_[slot].added == epoch_) erase(slot);
  else set_count(slot, count_of(slot) - 1);
}

std::uint32_t ViewHistory::begin_epoch(CheckpointId checkpoint, ProcessingTime now) {
  for (Slot slot = 0; epoch_ == 0 && slot < table_.slots(); ++slot) {
    if (table_.is_live(slot) && count_of(slot) == 0) erase(slot);  // a restored entry that was kept for an epoch of an earlier attempt
  }
  epochs_.push_back({checkpoint, ++epoch_, now, checkpoint == 0 ? now + Duration(kLongestQuery) : ProcessingTime()});
  drop_unwanted(now);
  return epoch_;
}

/// A query in progress may learn of this checkpoint from another task, so it inherits the current hold.
void ViewHistory::on_cut(CheckpointId checkpoint) {
  const auto epoch = std::ranges::find(epochs_, checkpoint, &Epoch::checkpoint);
  if (epoch == epochs_.end() || checkpoint <= cut_) return;
  cut_ = checkpoint;
  epoch->held_until = cuts_held_until_;
}

void ViewHistory::on_complete(CheckpointId checkpoint, ProcessingTime now) {
  complete_ = std::max(complete_, checkpoint);
  drop_unwanted(now);
}

ViewCut ViewHistory::hold(ProcessingTime now) {
  cuts_held_until_ = now + Duration(kLongestQuery);
  if (cut_ == 0) return {};
  Epoch& cut = *std::ranges::find(epochs_, cut_, &Epoch::checkpoint);
  cut.held_until = cuts_held_until_;
  return {cut_, std::max(Duration(0), std::chrono::duration_cast<Duration>(now - cut.began))};
}

std::uint32_t ViewHistory::epoch_of(CheckpointId checkpoint) const {
  const auto epoch = std::ranges::find(epochs_, checkpoint, &Epoch::checkpoint);
  return epoch == epochs_.end() ? 0 : epoch->number;
}

std::optional<ViewHistory::Snapshot> ViewHistory::snapshot(std::uint32_t epoch) const {
  const auto found = std::ranges::find(epochs_, epoch, &Epoch::number);
  return found != epochs_.end() || epoch == kPresent ? std::optional(found) : std::nullopt;
}

std::int64_t ViewHistory::count_at(Snapshot snapshot, Slot slot) const {
  const EntryHistory entry = slot < entries_.size() ? entries_[slot] : EntryHistory();
  if (snapshot != epochs_.end() && entry.added >= snapshot->number) return 0;
  for (; snapshot != epochs_.end() && snapshot->number <= entry.changed; ++snapshot) {
    if (const auto found = snapshot->counts_before.find(slot); found != snapshot->counts_before.end()) return found->second;
  }
  return count_of(slot);
}

std::int64_t ViewHistory::count_of(Slot slot) const {
  std::int64_t count = 0;
  std::memcpy(&count, table_.value(slot).data(), sizeof count);
  return count;
}

void ViewHistory::set_count(Slot slot, std::int64_t count) {
  if (std::exchange(entries_[slot].changed, epoch_) != epoch_) epochs_.back().counts_before.emplace(slot, count_of(slot));
  std::memcpy(table_.edit(slot).data(), &count, sizeof count);
}

void ViewHistory::erase(Slot slot) {
  indexes_.remove(slot);
  table_.erase(slot);
}

/// Drops the epochs that nobody can read. The current epoch stays, as do those of checkpoints that may still complete.
void ViewHistory::drop_unwanted(ProcessingTime now) {
  for (auto epoch = epochs_.begin(); epoch != epochs_.end() && epoch->number != epoch_;) {
    if (epoch->held_until > now || epoch->checkpoint > complete_ || (cut_ != 0 && epoch->checkpoint == cut_)) {
      ++epoch;
    } else {
      pass_notes_back(epoch);
      epoch = epochs_.erase(epoch);
    }
  }
}

/// The previous epoch inherits the records of the entries that it may show. Other entries are erased if they have no row and no later
/// record.
void ViewHistory::pass_notes_back(std::list<Epoch>::iterator epoch) {
  Epoch* const before = epoch == epochs_.begin() ? nullptr : &*std::prev(epoch);
  const std::uint32_t next = std::next(epoch)->number;
  for (const auto& [slot, count] : epoch->counts_before) {
    if (before != nullptr && entries_[slot].added < before->number) before->counts_before.try_emplace(slot, count);
    else if (entries_[slot].changed < next && count_of(slot) == 0) erase(slot);
  }
}

}  // namespace weir::rows
