#include <weir/rows/view_history.hpp>

#include <algorithm>
#include <cstring>
#include <utility>

#include <weir/rows/view_rows.hpp>

namespace weir::rows {
namespace {

constexpr Slot kChangeBlockSlots = 256;  // lets take_changes() skip the unchanged parts of a large view

}  // namespace

void ViewHistory::start(const ViewTotals& totals, ProcessingTime now) {
  totals_ = totals;
  taken_ = begin_epoch(0, now);
}

void ViewHistory::add(const RowKey& key) {
  const auto [slot, is_new] = table_.find_or_add(key, sizeof(std::int64_t));
  entries_.resize(table_.slots());
  if (is_new) {
    entries_[slot] = {epoch_, epoch_};
    indexes_.add(slot);
  }
  totals_.add(key.hash, 1);
  set_count(slot, count_of(slot) + 1);
}

void ViewHistory::retract(const RowKey& key) {
  const Slot slot = table_.find(key);
  if (slot == kNoSlot || count_of(slot) == 0) return;
  entries_.resize(table_.slots());
  totals_.add(key.hash, -1);
  if (count_of(slot) == 1 && entries_[slot].added == epoch_) erase(slot);
  else set_count(slot, count_of(slot) - 1);
}

std::uint32_t ViewHistory::begin_epoch(CheckpointId checkpoint, ProcessingTime now) {
  epochs_.push_back({checkpoint, ++epoch_, now, totals_});
  drop_unwanted(now);
  return epoch_;
}

/// A query in progress may learn of this checkpoint from another task, so it inherits the current hold.
bool ViewHistory::on_cut(CheckpointId checkpoint) {
  const auto epoch = std::ranges::find(epochs_, checkpoint, &Epoch::checkpoint);
  if (epoch == epochs_.end() || checkpoint <= cut_) return false;
  cut_ = checkpoint;
  epoch->held_until = std::max(epoch->held_until, cuts_held_until_);
  return true;
}

void ViewHistory::on_complete(CheckpointId checkpoint, ProcessingTime now) {
  complete_ = std::max(complete_, checkpoint);
  drop_unwanted(now);
}

ViewCut ViewHistory::hold(ProcessingTime now) {
  cuts_held_until_ = now + Duration(kLongestQuery);
  if (cut_ == 0) return {};
  hold(epoch_of(cut_), now);
  return {cut_, age_of(cut_, now)};
}

void ViewHistory::hold(std::uint32_t epoch, ProcessingTime now) {
  if (const auto found = std::ranges::find(epochs_, epoch, &Epoch::number); found != epochs_.end())
    found->held_until = now + Duration(kLongestQuery);
}

std::optional<ViewHistory::Changes> ViewHistory::take_changes() {
  const auto is_barrier = [](const Epoch& epoch) { return epoch.checkpoint != 0; };
  const auto from = std::ranges::find_if(
      epochs_, [&](const Epoch& epoch) { return taken_ != 0 ? epoch.number == taken_ : is_barrier(epoch) && epoch.checkpoint >= cut_; });
  if (from == epochs_.end()) return std::nullopt;
  const auto to = std::find_if(std::next(from), epochs_.end(), is_barrier);
  taken_ = (to == epochs_.end() ? from : to)->number;
  if (to == epochs_.end()) return std::nullopt;
  Changes changes{to->checkpoint};
  for (Slot block = 0; block < changed_blocks_.size(); ++block) {
    if (changed_blocks_[block] < from->number) continue;
    for (Slot slot = block * kChangeBlockSlots; slot < entries_.size() && slot / kChangeBlockSlots == block; ++slot) {
      if (entries_[slot].changed < from->number || !table_.is_live(slot)) continue;
      if (const std::int64_t difference = count_at(to, slot) - count_at(from, slot); difference != 0)
        changes.rows.push_back({slot, difference});
    }
  }
  return changes;
}

Duration ViewHistory::age_of(CheckpointId checkpoint, ProcessingTime now) const {
  const auto epoch = std::ranges::find(epochs_, checkpoint, &Epoch::checkpoint);
  return epoch == epochs_.end() ? Duration(0) : std::max(Duration(0), std::chrono::duration_cast<Duration>(now - epoch->began));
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

void ViewHistory::set_count(Slot slot, std::int64_t count) {
  if (std::exchange(entries_[slot].changed, epoch_) != epoch_) epochs_.back().counts_before.emplace(slot, count_of(slot));
  if (slot / kChangeBlockSlots >= changed_blocks_.size()) changed_blocks_.resize(slot / kChangeBlockSlots + 1);
  changed_blocks_[slot / kChangeBlockSlots] = epoch_;
  std::memcpy(table_.edit(slot).data(), &count, sizeof count);
}

void ViewHistory::erase(Slot slot) {
  indexes_.remove(slot);
  table_.erase(slot);
}

/// Drops the epochs that nobody can read. The current epoch stays, as do those of checkpoints that may still complete.
void ViewHistory::drop_unwanted(ProcessingTime now) {
  for (auto epoch = epochs_.begin(); epoch != epochs_.end() && epoch->number != epoch_;) {
    if (epoch->held_until > now || epoch->number == taken_ || epoch->checkpoint > complete_ || (cut_ != 0 && epoch->checkpoint == cut_)) {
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
