// What the operators that go by the order of rows have in common: each looks at the rows of a partition, keeps them packed, and forgets a
// partition when its time to live is over. One thread.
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
  std::optional<Duration> time_to_live = {};  // of a partition, from when it was last written
  // What the bytes of keys and of values mean, in any words. The names of tables end in a hash of these, so that state which an edited query
  // cannot read is another table's: the job says that it would be lost, and starts once it may be dropped.
  std::string stored_key = {};
  std::string stored_values = {};

  std::string table_name(const std::string& table) const;
  /// Of a table whose values have nothing of the rows.
  std::string key_table_name(const std::string& table) const;
};

class PartitionedOperator : public ContextOperator {
 public:
  bool opens_ahead() const override { return true; }
  Progress on_processing_time(ProcessingTime time) override;

 protected:
  explicit PartitionedOperator(Partitioning partitioning) : partitioning_(std::move(partitioning)) {}

  const Partitioning& partitioning() const { return partitioning_; }

  /// Call these around the work on a batch. The first expires what is due, and returns the time of the clock.
  std::int64_t begin_batch();
  void end_batch();

  /// Starts the time to live anew, if there is one.
  void written(Slot partition, std::int64_t time) {
    if (partitioning_.time_to_live) keep_until(partition, (ProcessingTime{time} + *partitioning_.time_to_live).ms);
  }
  /// expire() comes at this time of the clock, unless a later one is set.
  void keep_until(Slot partition, std::int64_t time);
  void cancel_expiry(Slot partition) { expiry_.cancel(partition); }
  /// For a table that may go to disk. written(value) is the time that written() was told, at the latest.
  RowTable::OnDisk on_disk(std::function<std::int64_t(std::string_view value)> written) const;
  /// Once that table is declared. Fetch a batch's partitions before begin_batch(), which expires only those in memory.
  void follow(const RowTable& table);
  std::optional<std::int64_t> expiry_of(Slot partition) const { return expiry_.time_of(partition); }

  virtual void expire(Slot partition, std::int64_t time) = 0;
  /// After any number of calls of expire().
  virtual void expired() {}

 private:
  void expire_until(std::int64_t time);

  Partitioning partitioning_;
  SlotTimers expiry_;
};

/// The numbers that a value of a RowTable begins with. They are stored as they lie in memory: the least byte first.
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

/// RowTable::Options::usual_bytes for entries that have rows of these fields and `more` bytes.
std::size_t usual_entry_bytes(const Fields& fields, std::size_t more);

}  // namespace weir::rows
