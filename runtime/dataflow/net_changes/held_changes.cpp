#include <weir/dataflow/held_changes.hpp>

#include <algorithm>
#include <utility>

#include <weir/state/state_table.hpp>

namespace weir {
namespace {

constexpr std::size_t kMaxTakenBytes = 2 << 20;  // of one batch, however few rows that is

/// The inverse of key_group_of().
std::uint64_t first_hash_of_group(KeyGroup group, std::uint32_t groups) {
  return (((std::uint64_t{group} << 32) + groups - 1) / groups) << 32;
}

}  // namespace

HeldChanges::HeldChanges(OperatorState& state, std::int64_t last_sequence)
    : table_(state.large_table<EntryKey, HeldChange>("held changes",
                                                     [](auto& table) {
                                                       table.page_by(PageBy::Key, [](const EntryKey&, const HeldChange& change) {
                                                         return Dues::at(DueLane::First, change.sequence);
                                                       });
                                                     })),
      groups_(state.scope().ownership.groups),
      last_sequence_(last_sequence) {
  table_.follow([this](const EntryKey& entry, const HeldChange& change) {
    if (change.sequence <= due_sequence_) loaded_.push({change.sequence, entry.key});
  });
}

void HeldChanges::prepare(std::span<const KeyChange> changes, std::span<const KeyGroup> groups) {
  keys_.resize(changes.size());
  lookups_.resize(changes.size());
  for (std::size_t i = 0; i < changes.size(); ++i) {
    keys_[i].key.group = first_hash_of_group(groups[i], groups_);
    keys_[i].key.bytes = changes[i].key;
    lookups_[i].hash = hash_of(keys_[i]);
  }
  table_.locate(lookups_);
}

std::size_t HeldChanges::add(std::size_t index, const Arrival& arrival, History history) {
  const bool is_deletion = arrival.kind == KeyChange::Kind::Delete;
  HeldChange& newest = table_.edit(keys_[index], lookups_[index]);
  const bool is_first = newest.sequence == 0;
  if (is_first) newest.is_new = arrival.kind == KeyChange::Kind::Insert;
  const bool keeps_previous = history == History::Kept && !is_first && !newest.is_deletion;
  if (keeps_previous) table_.put({keys_[index].key, newest.sequence}, newest);
  if (is_deletion && newest.is_new) {
    forget(index);
    ++omitted_deletions_;
    return 0;
  }
  newest.sequence = ++last_sequence_;
  newest.time = arrival.time;
  newest.is_deletion = is_deletion;
  newest.row = arrival.row;
  return is_first || keeps_previous ? sizeof(EntryKey) + sizeof newest + arrival.row.size() : 0;
}

void HeldChanges::forget(std::size_t index) { table_.erase(keys_[index], lookups_[index].hash); }

bool HeldChanges::empty() const { return table_.size() == 0 && !table_.next_on_disk(DueLane::First); }

void HeldChanges::begin_release(Until until) {
  end_release();
  if (empty()) return;
  due_sequence_ = last_sequence_;
  until_ = until;
  std::vector<std::pair<std::int64_t, const StateKey*>> order;
  order.reserve(table_.size());
  table_.for_each([&](const EntryKey& entry, const HeldChange& change) { order.emplace_back(change.sequence, &entry.key); });
  std::ranges::sort(order, [](const auto& one, const auto& other) { return one.first > other.first; });
  resident_.reserve(order.size());
  for (const auto& [sequence, key] : order) resident_.push_back({sequence, *key});
}

void HeldChanges::end_release() {
  due_sequence_ = 0;
  resident_ = std::vector<Due>();
  loaded_ = {};
}

const HeldChanges::Due* HeldChanges::earliest_in_memory() const {
  if (loaded_.empty()) return resident_.empty() ? nullptr : &resident_.back();
  return resident_.empty() || loaded_.top().sequence < resident_.back().sequence ? &loaded_.top() : &resident_.back();
}

HeldChanges::Due HeldChanges::pop_earliest() {
  const bool is_resident = !resident_.empty() && earliest_in_memory() == &resident_.back();
  Due due = is_resident ? std::move(resident_.back()) : Due(loaded_.top());
  if (is_resident) resident_.pop_back();
  else loaded_.pop();
  return due;
}

std::vector<HeldChange> HeldChanges::take(std::size_t max_changes) {
  std::vector<HeldChange> taken;
  for (std::size_t steps = 0, bytes = 0; is_releasing() && steps < max_changes && bytes < kMaxTakenBytes; ++steps) {
    const Due* next = earliest_in_memory();
    if (table_.is_due_on_disk(DueLane::First, next != nullptr ? next->sequence : due_sequence_)) {
      steps += table_.wake(DueLane::First, due_sequence_).size() / 4;  // they may all have been replaced, and must be evicted again
    } else if (next == nullptr) {
      end_release();
    } else if (std::optional<HeldChange> change = remove(pop_earliest())) {
      bytes += change->row.size();
      taken.push_back(*std::move(change));
    }
  }
  return taken;
}

/// Returns nothing if the sink is not to receive the change.
std::optional<HeldChange> HeldChanges::remove(Due due) {
  EntryKey key{std::move(due.key), 0};
  HeldChange* const newest = table_.edit_existing(key);
  const bool is_newest = newest != nullptr && newest->sequence == due.sequence;
  if (!is_newest) key.scope = due.sequence;
  HeldChange* const found = is_newest ? newest : table_.edit_existing(key);
  if (found == nullptr) return std::nullopt;
  if (found->is_deletion && until_ == Until::FirstDeletion) {
    end_release();
    return std::nullopt;
  }
  std::optional<HeldChange> change;
  if (newest != nullptr) {  // otherwise this is the history of a key that was inserted and deleted
    newest->is_new = false;
    change = std::move(*found);
  }
  table_.erase(key);
  return change;
}

}  // namespace weir
