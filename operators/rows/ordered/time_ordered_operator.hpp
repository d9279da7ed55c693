// An operator that takes the rows of each partition in order of time. By event time they wait for the watermark; by processing time they are
// in order as they come. The input must append. One thread.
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
  std::optional<std::uint32_t> column = {};  // of event time, in milliseconds; empty: processing time
  std::vector<SortColumn> then_by = {};      // among rows of one time, before their arrival
  bool at_end = false;                       // no watermark counts but the end of time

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

  /// Before rows of these partitions arrive, or are consumed: reads their state from disk.
  virtual void fetch(std::span<const RowKey>) {}

  enum class Arrival : std::uint8_t { Waits, Late, Needless };
  /// By event time, what becomes of a row. Unless overridden, it is late if the watermark has reached it.
  virtual Arrival arrive(const RowKey& partition, std::int64_t time);
  bool has_passed(const RowKey& partition, std::int64_t time) const { return passed_.has_passed(time, partition.hash); }

  /// Rows in order. By event time, the rows of one time come in one call.
  struct Ordered {
    const RowBatch& batch;
    const RowKeys& keys;
    std::span<const std::int64_t> times;
  };
  virtual void consume(const Ordered& rows) = 0;

  bool by_event_time() const { return order_.column.has_value(); }
  /// By the clock, when the current call began.
  std::int64_t now() const { return now_; }
  /// expire() comes at this time, of the kind that rows go by, and after the rows up to it. Replaces the partition's earlier one.
  void set_deadline(Slot partition, std::int64_t time);
  void cancel_deadline(Slot partition);
  /// Once a table is declared that may go to disk, with the deadlines as its dues.
  void follow_deadlines(const RowTable& table);
  /// For fetch(): reads the partitions' entries, and expires those that are due by the clock.
  void fetch_and_expire(const RowTable& table, std::span<const RowKey> partitions);
  /// Sends rows in batches of the usual size.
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

/// ORDER BY event time. A row is dropped if one of its time or a later one has been sent. State: the rows that the watermark has not reached.
OperatorFactory sort_by_time(Partitioning partitioning, TimeOrder order);

}  // namespace weir::rows
