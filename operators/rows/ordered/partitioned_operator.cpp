#include <weir/rows/partitioned_operator.hpp>

#include <algorithm>

#include <weir/base/hash.hpp>

namespace weir::rows {
namespace {

std::string name_with_layout(const std::string& table, const KeyColumns& key, const std::string& layout) {
  std::uint64_t hash = hash_bytes(layout);
  for (const std::uint32_t column : key.partitioned_by) {
    hash = hash_join(hash, static_cast<std::uint64_t>(std::ranges::find(key.key, column) - key.key.begin()));
  }
  return table + " #" + std::to_string(static_cast<std::uint32_t>(hash));
}

}  // namespace

std::string Partitioning::table_name(const std::string& table) const {
  return name_with_layout(table, key, stored_key + ";" + stored_values);
}

std::string Partitioning::key_table_name(const std::string& table) const { return name_with_layout(table, key, stored_key); }

Progress PartitionedOperator::on_processing_time(ProcessingTime time) {
  expiry_.wake_some(time.ms);
  expire_until(time.ms);
  end_batch();
  return Progress::Done;
}

RowTable::OnDisk PartitionedOperator::on_disk(std::function<std::int64_t(std::string_view value)> written) const {
  if (!partitioning_.time_to_live) return {};
  const Duration life = *partitioning_.time_to_live;
  return {.due = [life, written = std::move(written)](std::string_view,
                                                      std::string_view value) { return (ProcessingTime{written(value)} + life).ms; },
          .form = std::to_string(life.count())};
}

void PartitionedOperator::follow(const RowTable& table) {
  expiry_.follow(table);
  end_batch();  // restored partitions must expire even without input
}

std::int64_t PartitionedOperator::begin_batch() {
  const std::int64_t now = context().now().ms;
  expire_until(now);
  return now;
}

void PartitionedOperator::end_batch() {
  if (const auto next = expiry_.earliest()) context().wake_at({*next});
}

void PartitionedOperator::keep_until(Slot partition, std::int64_t time) {
  const auto before = expiry_.time_of(partition);
  if (!before || *before < time) expiry_.set(partition, time);
}

void PartitionedOperator::expire_until(std::int64_t time) {
  Slot partition = expiry_.take_due(time);
  if (partition == kNoSlot) return;
  for (; partition != kNoSlot; partition = expiry_.take_due(time)) expire(partition, time);
  expired();
}

std::size_t inline_entry_bytes(const Fields& fields, std::size_t more) {
  constexpr std::size_t kOfNumber = 6;  // the typical size of a packed number, most of which are small
  constexpr std::size_t kOfPointer = 8;
  for (const Field& field : fields) {
    if (field.type.storage() >= Storage::Text) return kOfPointer;  // no size is typical, and unused inline space would be wasted
  }
  return more + kOfNumber * fields.size();
}

}  // namespace weir::rows
