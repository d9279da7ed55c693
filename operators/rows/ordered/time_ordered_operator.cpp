#include <weir/rows/time_ordered_operator.hpp>

#include <algorithm>
#include <numeric>
#include <utility>

namespace weir::rows {
namespace {

/// "sent":  partition -> the time of its last emitted row, 8 bytes
class SortRowsByTime final : public TimeOrderedOperator {
 public:
  SortRowsByTime(Partitioning partitioning, TimeOrder order) : TimeOrderedOperator(std::move(partitioning), std::move(order)) {}

  void open(OperatorContext& context) override {
    TimeOrderedOperator::open(context);
    sent_ = &RowTable::declare(context.state(), partitioning().key_table_name("sent"), {.on_disk = RowTable::OnDisk()});
  }

 private:
  void fetch(std::span<const RowKey> partitions) override { sent_->fetch_all(partitions); }

  Arrival arrive(const RowKey& partition, std::int64_t time) override {
    const Slot slot = sent_->find(partition);
    return slot != kNoSlot && time <= head_in<std::int64_t>(sent_->value(slot)) ? Arrival::Late : Arrival::Waits;
  }

  void consume(const Ordered& rows) override {
    sent_->find_or_add(rows.keys.all(), sizeof(std::int64_t), slots_);
    for (std::size_t row = 0; row < slots_.size(); ++row) head_in<std::int64_t>(sent_->edit(slots_[row])) = rows.times[row];
    send(rows.batch.columns, rows.batch.size());
  }

  void expire(Slot, std::int64_t) override {}

  RowTable* sent_ = nullptr;
  std::vector<Slot> slots_;
};

}  // namespace

void TimeOrderedOperator::open(OperatorContext& context) {
  PartitionedOperator::open(context);
  if (!by_event_time()) return;
  passed_.open(context);
  waiting_.open(context.state(), partitioning().table_name("waiting"), partitioning().input->fields());
}

void TimeOrderedOperator::catch_up() {
  end_batch();
  if (!by_event_time()) return;
  passed_.read();
  waiting_.catch_up();
}

void TimeOrderedOperator::before_snapshot(CheckpointId) {
  if (!by_event_time()) return;
  passed_.save();
  waiting_.before_snapshot();
}

void TimeOrderedOperator::process(BatchPtr batch, std::uint32_t) {
  const RowBatch& in = rows_of(*batch);
  now_ = begin_batch();
  if (by_event_time()) wait(in);
  else consume_in_order(in, std::vector<std::int64_t>(in.size(), now_));
  end_batch();
}

void TimeOrderedOperator::wait(const RowBatch& in) {
  const Vector& column = in.column(*order_.column);
  const std::span<const std::int64_t> times = column.values<std::int64_t>();
  keys_.assign(in, partitioning().key);
  fetch(keys_.all());
  packed_.assign(in.columns, in.size());
  // A row that is accepted behind the watermark is due at the next watermark. The same watermark may be repeated, as after a restore.
  const std::int64_t next_watermark = (context().watermark() + Duration(1)).ms;
  std::size_t late = 0;
  for (std::size_t row = 0; row < in.size(); ++row) {
    if (column.is_null(row)) {
      throw PermanentFailure("rows cannot be ordered by a time attribute that is NULL; filter such rows out first. The column is " +
                             partitioning().input->fields()[*order_.column].name);
    }
    const Arrival arrival = arrive(keys_[row], times[row]);
    const std::int64_t due = times[row] < next_watermark && has_passed(keys_[row], times[row]) ? next_watermark : times[row];
    if (arrival == Arrival::Waits) waiting_.add(due, keys_[row].hash, packed_[row]);
    late += arrival == Arrival::Late ? 1 : 0;
  }
  if (late > 0) passed_.count_late(late, std::ranges::min(times.first(in.size())));
}

TimeOrderedOperator::Arrival TimeOrderedOperator::arrive(const RowKey& partition, std::int64_t time) {
  return has_passed(partition, time) ? Arrival::Late : Arrival::Waits;
}

Progress TimeOrderedOperator::on_watermark(EventTime time) {
  if (!by_event_time() || (order_.at_end && time != EventTime::max())) return Progress::Done;
  passed_.advance(time);
  if (waiting_.any_due(time.ms)) {
    now_ = begin_batch();
    RowsByTime::Due due = waiting_.take(time.ms, context().batch_records());
    passed_.sent(due.times.back());
    RowBatchPtr batch = make_batch(partitioning().input, std::move(due.columns), due.times.size());
    const auto own_times = [&] { return batch->column(*order_.column).values<std::int64_t>().first(batch->size()); };
    if (!std::ranges::is_sorted(own_times())) batch = batch->gather(order_of(*batch, own_times()));  // sorts accepted late rows into place
    consume_in_order(*batch, own_times());
    end_batch();
    if (waiting_.any_due(time.ms)) return Progress::More;
  }
  return reach_deadlines(time);
}

/// Some of these operators accept a row arbitrarily far behind the watermark, if its partition has had no later row.
std::optional<Duration> TimeOrderedOperator::lateness_horizon() const {
  return by_event_time() && !order_.at_end ? std::optional(Duration::max()) : std::nullopt;
}

Progress TimeOrderedOperator::reach_deadlines(EventTime time) {
  constexpr std::size_t kDeadlinesPerStep = 1024;
  std::size_t reached = 0;
  deadlines_.wake_some(time.ms);
  for (auto due = deadlines_.earliest(); due && *due <= time.ms && reached < kDeadlinesPerStep; due = deadlines_.earliest(), ++reached) {
    const Slot partition = deadlines_.take_due(*due);
    if (partition == kNoSlot) break;  // the next partition is on disk
    expire(partition, *due);
  }
  if (reached > 0) expired();
  const std::optional<std::int64_t> next = deadlines_.earliest();
  return next && *next <= time.ms ? Progress::More : Progress::Done;
}

void TimeOrderedOperator::consume_in_order(const RowBatch& batch, std::span<const std::int64_t> times) {
  const RowBatchPtr sorted = order_.then_by.empty() ? nullptr : batch.gather(order_of(batch, times));
  const RowBatch& in_order = sorted ? *sorted : batch;
  keys_.assign(in_order, partitioning().key);
  fetch(keys_.all());
  consume({in_order, keys_, times});
}

RowNumbers TimeOrderedOperator::order_of(const RowBatch& batch, std::span<const std::int64_t> times) const {
  std::string bytes;
  std::vector<std::size_t> begins = {0};
  for (std::size_t row = 0; row < batch.size(); ++row) {
    append_sort_key(batch.columns, order_.then_by, row, bytes);
    begins.push_back(bytes.size());
  }
  const auto key = [&](std::uint32_t row) {
    return std::pair(times[row], std::string_view(bytes).substr(begins[row], begins[row + 1] - begins[row]));
  };
  RowNumbers order(batch.size());
  std::iota(order.begin(), order.end(), 0);
  std::stable_sort(order.begin(), order.end(), [&](std::uint32_t a, std::uint32_t b) { return key(a) < key(b); });
  return order;
}

void TimeOrderedOperator::set_deadline(Slot partition, std::int64_t time) {
  if (by_event_time()) return deadlines_.set(partition, time);
  cancel_expiry(partition);
  keep_until(partition, time);
}

void TimeOrderedOperator::cancel_deadline(Slot partition) {
  deadlines_.cancel(partition);
  cancel_expiry(partition);
}

void TimeOrderedOperator::follow_deadlines(const RowTable& table) {
  if (by_event_time()) deadlines_.follow(table);
  else follow(table);
}

void TimeOrderedOperator::fetch_and_expire(const RowTable& table, std::span<const RowKey> partitions) {
  if (!table.is_on_disk()) return;
  table.fetch_all(partitions);
  begin_batch();
}

void TimeOrderedOperator::send(Vectors columns, std::size_t size) {
  RowBatchPtr all = make_batch(partitioning().output, std::move(columns), size);
  const std::size_t batch_size = context().batch_records();
  if (size <= 2 * batch_size) return context().emit(0, std::move(all));
  for (std::size_t first = 0; first < size; first += batch_size) context().emit(0, all->slice(first, std::min(batch_size, size - first)));
}

OperatorFactory sort_by_time(Partitioning partitioning, TimeOrder order) {
  return
      [partitioning = std::move(partitioning), order = std::move(order)] { return std::make_unique<SortRowsByTime>(partitioning, order); };
}

}  // namespace weir::rows
