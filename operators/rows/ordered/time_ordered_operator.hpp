// The base of operators that process the rows of each partition in time order. With event time, rows wait for the watermark. With
// processing time, they are already in order as they arrive. The input must be append-only. Not thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include <weir/rows/partitioned_operator.hpp>
#include <weir/rows/passed_time.hpp>
#include <weir/rows/rows_by_time.hpp>
#include <weir/rows/sort_key.hpp>

namespace weir::rows {

struct TimeOrder {
  std::optional<std::uint32_t> column = {};  // the event-time column, in milliseconds; empty for processing time
  std::vector<SortColumn> then_by = {};      // breaks ties in time, before arrival order does
  bool at_end = false;                       // ignores all watermarks before the end of the input

  friend bool operator==(const TimeOrder&, const TimeOrder&) = default;
};

class TimeOrderedOperator : public PartitionedOperator {
 public:
  void open(OperatorContext& context) override;
  void catch_up() override;
  void before_snapshot(CheckpointId checkpoint) override;
  void process(BatchPtr batch, std::uint32_t input) final;
  Progress on_watermark(EventTime time) final;
  std::optional<Duration> lateness_horizon() const final;

 protected:
  TimeOrderedOperator(Partitioning partitioning, TimeOrder order)
      : PartitionedOperator(std::move(partitioning)), order_(std::move(order)) {}

  /// Called before rows of these partitions arrive or are consumed, to load their state from disk.
  virtual void fetch(std::span<const RowKey>) {}

  enum class Arrival : std::uint8_t { Waits, Late, Needless };
  /// For event time, decides what happens to a row. By default it is late if the watermark has reached it.
  virtual Arrival arrive(const RowKey& partition, std::int64_t time);
  bool has_passed(const RowKey& partition, std::int64_t time) const { return passed_.has_passed(time, partition.hash); }

  /// Rows in order. With event time, all rows of the same time are passed in one call.
  struct Ordered {
    const RowBatch& batch;
    const RowKeys& keys;
    std::span<const std::int64_t> times;
  };
  virtual void consume(const Ordered& rows) = 0;

  bool by_event_time() const { return order_.column.has_value(); }
  /// The processing time at which the current call began.
  std::int64_t now() const { return now_; }
  /// Schedules expire() for this time, in the operator's time domain and after the rows up to it. Replaces the partition's previous
  /// deadline.
  void set_deadline(Slot partition, std::int64_t time);
  void cancel_deadline(Slot partition);
  /// Call it once a table is declared that may spill to disk. The deadlines become the due times of its pages.
  void follow_deadlines(const RowTable& table);
  /// For use in fetch(): loads the partitions' entries, and expires those that are due in processing time.
  void fetch_and_expire(const RowTable& table, std::span<const RowKey> partitions);
  /// Emits rows in batches of the normal size.
  void send(Vectors columns, std::size_t size);

 private:
  void wait(const RowBatch& in);
  void consume_in_order(const RowBatch& batch, std::span<const std::int64_t> times);
  Progress reach_deadlines(EventTime time);
  RowNumbers order_of(const RowBatch& batch, std::span<const std::int64_t> times) const;

  TimeOrder order_;
  PassedTime passed_;
  RowsByTime waiting_;
  SlotTimers deadlines_;  // in event time
  std::int64_t now_ = 0;
  RowKeys keys_;
  PackedRows packed_;
};

/// ORDER BY event time. A row is dropped if a row with the same or a later time has been emitted. State: the rows that the watermark has
/// not reached.
OperatorFactory sort_by_time(Partitioning partitioning, TimeOrder order);

}  // namespace weir::rows
