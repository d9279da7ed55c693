#include <weir/rows/partition_tails.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/hash.hpp>
#include <weir/state/big_endian.hpp>

namespace weir::rows {
namespace {

constexpr char kTailByOrder = 'o';
constexpr char kTailByRow = 'r';
constexpr std::size_t kArrivalBytes = sizeof(std::uint64_t);

// Numbers of rows beyond the last rank.
constexpr std::size_t kRowsBeforeTail = 6;  // after a partition was trimmed or refilled; more would make its page slower to load
constexpr std::size_t kMostRowsBeforeTail = 12;
constexpr std::size_t kMostRowsWithoutTail = 24;  // loading them costs about as much as a retraction from a tail

std::string_view arrival_in(std::string_view position) { return position.substr(position.size() - kArrivalBytes); }

void write_row_prefix(std::string_view row, std::string& position) {
  position.assign(1, kTailByRow);
  append_big_endian(position, hash_bytes(row));
}

}  // namespace

PartitionTails::PartitionTails(OperatorState& state, const Partitioning& partitioning, SortedPartitions& sorted, std::size_t ranks)
    : sorted_(sorted), ranks_(ranks), has_ttl_(partitioning.time_to_live.has_value()), keys_(state, partitioning.table_name("rows"), {}) {}

void PartitionTails::set_head(Slot tail, const Head& head, std::string_view bound) {
  keys_.assign_head(tail, head_.assign(bytes_of_head(head)).append(bound));
}

void PartitionTails::renew_head(Slot tail, Slot partition) {
  const SlotSequence& rows = sorted_.rows(partition);
  const std::string_view last = sorted_.order_of(rows.at(rows.size() - 1));
  set_head(tail, {sorted_.next_arrival(), ranks_}, last.substr(0, last.size() - kArrivalBytes));
}

bool PartitionTails::needs_page(Slot tail, const RowBatch& batch, std::size_t row) {
  if (tail == kNoSlot || has_ttl_ || head_of(tail).ranks != ranks_) return true;
  position_.clear();
  append_sort_key(batch.columns, sorted_.order().columns, row, position_);
  return position_ <= bound_of(tail);
}

void PartitionTails::prefetch(const RowBatch& batch, std::span<const RowKey> keys) {
  if (!keys_.may_have_keys()) return sorted_.prefetch(keys);
  keys_.fetch(keys);
  paged_keys_.clear();
  for (std::size_t row = 0; row < keys.size(); ++row) {
    if (needs_page(keys_.find(keys[row]), batch, row)) paged_keys_.push_back(keys[row]);
  }
  sorted_.prefetch(paged_keys_);
}

Slot PartitionTails::prepare_on_disk(Slot partition, const RowBatch& batch, std::size_t row) {
  const Slot tail = keys_.find(sorted_.key_of(partition));
  if (tail != kNoSlot) sorted_.arrive_from(head_of(tail).arrival);
  if (!needs_page(tail, batch, row)) return tail;
  sorted_.table().fetch(sorted_.key_of(partition).hash);  // a refill may have raised the bound since prefetch()
  const std::size_t size = sorted_.rows(partition).size();
  if (sorted_.table().is_on_disk() && size > ranks_ + (tail == kNoSlot ? kMostRowsWithoutTail : kMostRowsBeforeTail))
    overfull_.push_back(partition);
  if (tail == kNoSlot || (size <= ranks_ + 1 && !refill(tail, partition))) return kNoSlot;
  if (head_of(tail).ranks != ranks_) renew_head(tail, partition);
  return tail;
}

bool PartitionTails::refill(Slot tail, Slot partition) {
  const SlotSequence& rows = sorted_.rows(partition);
  std::string first(1, kTailByOrder);
  if (!rows.empty()) first += sorted_.order_of(rows.at(rows.size() - 1));  // skips the tombstones of earlier refills
  bool has_more = false;
  keys_.scan({tail, first}, 1, [&](std::string_view position, std::string_view value) {
    has_more = rows.size() >= ranks_ + kRowsBeforeTail;
    if (has_more) return false;
    const Slot row = sorted_.insert_stored(partition, position.substr(1), value);
    write(tail, position.substr(1), sorted_.row(row), {});
    return true;
  });
  if (has_more) renew_head(tail, partition);
  else keys_.remove(tail);
  return has_more;
}

void PartitionTails::write(Slot tail, std::string_view order, std::string_view row, std::string_view value) {
  keys_.put_row({tail, position_.assign(1, kTailByOrder).append(order)}, value);
  write_row_prefix(row, position_);
  keys_.put_row({tail, position_.append(arrival_in(order))}, value.empty() ? "" : "!");
  if (value.empty() || next_copies_.empty()) return;
  const auto next = next_copies_.find(hash_in_tail(tail, row));
  if (next != next_copies_.end() && arrival_in(order) < next->second) next->second = arrival_in(order);
}

std::uint64_t PartitionTails::hash_in_tail(Slot tail, std::string_view row) const {
  return hash_join(keys_.key(tail).hash, hash_bytes(row));
}

void PartitionTails::add(Slot tail, Slot partition, const RowBatch& batch, std::size_t row, const SortedPartitions::Head& head) {
  const SortedPartitions::Entry entry = sorted_.make_entry(partition, batch, row, head);
  write(tail, entry.order, entry.value.substr(sizeof head), entry.value);
  set_head(tail, {sorted_.next_arrival(), ranks_}, bound_of(tail));
}

bool PartitionTails::retract(Slot tail, Slot partition) {
  const SortedPartitions::Entry sought = sorted_.sought(partition);
  const auto next = next_copies_.extract(hash_in_tail(tail, sought.value));
  return (next && retract_from(tail, sought, next.mapped())) || retract_from(tail, sought, {});  // hashes may collide
}

bool PartitionTails::retract_from(Slot tail, const SortedPartitions::Entry& sought, std::string_view arrival) {
  constexpr std::size_t kMostNextCopies = 16'384;  // about 1 MiB
  std::string first;
  write_row_prefix(sought.value, first);
  const std::size_t prefix_bytes = first.size();
  bool is_found = false;
  keys_.scan({tail, first.append(arrival)}, prefix_bytes, [&](std::string_view position, std::string_view) {
    if (is_found) {
      if (next_copies_.size() >= kMostNextCopies) next_copies_.clear();
      next_copies_[hash_in_tail(tail, sought.value)] = arrival_in(position);
      return false;
    }
    const std::string ordered = (kTailByOrder + std::string(sought.order)).append(arrival_in(position));
    const std::string_view value = keys_.find_row({tail, ordered});
    is_found = !value.empty() && value.substr(sizeof(SortedPartitions::Head)) == sought.value;
    if (is_found) write(tail, std::string_view(ordered).substr(1), sought.value, {});
    return true;
  });
  return is_found;
}

void PartitionTails::trim() {
  for (const Slot partition : overfull_) {
    if (sorted_.rows(partition).size() > ranks_ + kRowsBeforeTail) trim(partition);
  }
  overfull_.clear();
}

void PartitionTails::trim(Slot partition) {
  const Slot tail = keys_.add(sorted_.key_of(partition));
  const SlotSequence& rows = sorted_.rows(partition);
  std::int64_t written = sorted_.head(rows.at(0)).time;
  while (rows.size() > ranks_ + kRowsBeforeTail) {
    const Slot row = sorted_.take(partition, rows.size() - 1);
    write(tail, sorted_.order_of(row), sorted_.row(row), sorted_.table().value(row));
    written = std::max(written, sorted_.head(row).time);
  }
  sorted_.note_write(partition, written);
  renew_head(tail, partition);
}

void PartitionTails::erase(Slot partition) {
  if (const Slot tail = keys_.find(sorted_.key_of(partition)); tail != kNoSlot) keys_.remove_with_rows(tail);
}

void PartitionTails::take_restored() {
  if (!keys_.has_restored_rows()) return;
  keys_.take_restored([this](const RowKey& key, std::string_view position, std::string_view value) {
    if (position.starts_with(kTailByOrder)) sorted_.insert_stored(sorted_.partition_of(key), position.substr(1), value);
  });
}

}  // namespace weir::rows
