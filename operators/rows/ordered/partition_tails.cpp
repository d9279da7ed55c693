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
    : sorted_(sorted), ranks_(ranks), keys_(state, partitioning.table_name("rows"), {}) {}

Slot PartitionTails::prepare_on_disk(Slot partition) {
  const Slot tail = keys_.find(sorted_.key_of(partition));
  const std::size_t size = sorted_.rows(partition).size();
  if (sorted_.table().is_on_disk() && size > ranks_ + (tail == kNoSlot ? kMostRowsWithoutTail : kMostRowsBeforeTail))
    overfull_.push_back(partition);
  if (tail == kNoSlot) return kNoSlot;
  sorted_.arrive_from(keys_.head<std::uint64_t>(tail));
  return size > ranks_ + 1 || refill(tail, partition) ? tail : kNoSlot;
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
  if (!has_more) keys_.remove(tail);
  return has_more;
}

void PartitionTails::write(Slot tail, std::string_view order, std::string_view row, std::string_view value) {
  keys_.put_row({tail, position_.assign(1, kTailByOrder).append(order)}, value);
  write_row_prefix(row, position_);
  keys_.put_row({tail, position_.append(arrival_in(order))}, value.empty() ? "" : "!");
}

void PartitionTails::add(Slot tail, Slot partition, const RowBatch& batch, std::size_t row, const SortedPartitions::Head& head) {
  const SortedPartitions::Entry entry = sorted_.make_entry(partition, batch, row, head);
  write(tail, entry.order, entry.value.substr(sizeof head), entry.value);
  keys_.set_head(tail, sorted_.next_arrival());
}

bool PartitionTails::retract(Slot tail, Slot partition) {
  const SortedPartitions::Entry sought = sorted_.sought(partition);
  std::string prefix;
  write_row_prefix(sought.value, prefix);
  bool is_found = false;
  keys_.scan({tail, prefix}, prefix.size(), [&](std::string_view position, std::string_view) {
    const std::string ordered = (kTailByOrder + std::string(sought.order)).append(arrival_in(position));
    const std::string_view value = keys_.find_row({tail, ordered});
    is_found = !value.empty() && value.substr(sizeof(SortedPartitions::Head)) == sought.value;
    if (is_found) write(tail, std::string_view(ordered).substr(1), sought.value, {});
    return !is_found;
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
  keys_.set_head(tail, sorted_.next_arrival());
  const SlotSequence& rows = sorted_.rows(partition);
  std::int64_t written = sorted_.head(rows.at(0)).time;
  while (rows.size() > ranks_ + kRowsBeforeTail) {
    const Slot row = sorted_.take(partition, rows.size() - 1);
    write(tail, sorted_.order_of(row), sorted_.row(row), sorted_.table().value(row));
    written = std::max(written, sorted_.head(row).time);
  }
  sorted_.note_write(partition, written);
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
