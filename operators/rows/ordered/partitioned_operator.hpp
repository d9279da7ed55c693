// The base of the operators that depend on row order. Each processes the rows of a partition, stores them packed, and drops a partition
// when its TTL has expired. Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/row_keys.hpp>
#include <weir/rows/slot_timers.hpp>

namespace weir::rows {

struct Partitioning {
  RowTypePtr input;
  RowTypePtr output;
  KeyColumns key;
  std::optional<Duration> time_to_live = {};  // measured from a partition's last write
  // Free-form descriptions of what the bytes of keys and values mean. Table names end in a hash of these. State that an edited query cannot
  // read therefore belongs to another table, and the job refuses to start until that table is dropped explicitly.
  std::string stored_key = {};
  std::string stored_values = {};

  std::string table_name(const std::string& table) const;
  /// Returns the name of a table whose values do not depend on the rows' columns.
  std::string key_table_name(const std::string& table) const;
};

class PartitionedOperator : public ContextOperator {
 public:
  bool opens_ahead() const override { return true; }
  Progress on_processing_time(ProcessingTime time) override;

 protected:
  explicit PartitionedOperator(Partitioning partitioning) : partitioning_(std::move(partitioning)) {}

  const Partitioning& partitioning() const { return partitioning_; }

  /// Call these before and after processing a batch. The first expires the partitions that are due, and returns the processing time.
  std::int64_t begin_batch();
  void end_batch();

  /// Restarts a partition's TTL, if there is one.
  void written(Slot partition, std::int64_t time) {
    if (partitioning_.time_to_live) keep_until(partition, (ProcessingTime{time} + *partitioning_.time_to_live).ms);
  }
  /// Schedules expire() for this processing time, unless a later one is set.
  void keep_until(Slot partition, std::int64_t time);
  void cancel_expiry(Slot partition) { expiry_.cancel(partition); }
  /// Returns the options for a table that may spill to disk. written(value) must not be later than the time passed to written().
  RowTable::OnDisk on_disk(std::function<std::int64_t(std::string_view value)> written) const;
  /// Call it once that table is declared. Fetch a batch's partitions before begin_batch(), which expires only those in memory.
  void follow(const RowTable& table);
  std::optional<std::int64_t> expiry_of(Slot partition) const { return expiry_.time_of(partition); }

  virtual void expire(Slot partition, std::int64_t time) = 0;
  /// Called after a series of calls to expire().
  virtual void expired() {}

 private:
  void expire_until(std::int64_t time);

  Partitioning partitioning_;
  SlotTimers expiry_;
};

/// The fixed-size header of a RowTable value. It is stored as it is laid out in memory, in little-endian order.
template <class Head>
const Head& head_in(std::string_view value) {
  return *reinterpret_cast<const Head*>(value.data());
}
template <class Head>
Head& head_in(std::span<char> value) {
  return *reinterpret_cast<Head*>(value.data());
}
template <class Head>
std::string_view bytes_of_head(const Head& head) {
  return {reinterpret_cast<const char*>(&head), sizeof head};
}

/// Returns RowTable::Options::inline_bytes for entries that hold a row of these fields plus `more` bytes.
std::size_t inline_entry_bytes(const Fields& fields, std::size_t more);

}  // namespace weir::rows
