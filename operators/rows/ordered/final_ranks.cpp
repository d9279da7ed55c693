// In a row's head, `time` is the last millisecond of its window. While a partition is being emitted, `number` of its first row counts the
// rows that were emitted before it.
#include <weir/rows/rank_operators.hpp>

#include <algorithm>
#include <utility>

#include <weir/rows/packed_emitter.hpp>
#include <weir/rows/passed_time.hpp>
#include <weir/rows/sorted_partitions.hpp>
#include <weir/rows/window_clock.hpp>

namespace weir::rows {
namespace {

class FinalRanks final : public PartitionedOperator {
 public:
  FinalRanks(const RankSpec& spec, const std::optional<WindowEnd>& window)
      : PartitionedOperator(spec.partitioning),
        ranks_(spec.ranks),
        numbered_(spec.numbered),
        window_(window),
        clock_(window ? window->zone : TimeZone()),
        sorted_(spec.order) {}

  void open(OperatorContext& context) override {
    PartitionedOperator::open(context);
    out_.open(context, partitioning().output);
    passed_.open(context);
    sorted_.open(context.state(), partitioning(),
                 {.restored = [this](Slot partition, const SortedPartitions::Head& head) { due_.set(partition, head.time); },
                  .gone = [this](Slot partition) { due_.cancel(partition); },
                  .on_disk = RowTable::OnDisk{.due = [](std::string_view, std::string_view value) {
                    return head_in<SortedPartitions::Head>(value).time;
                  }}});
    due_.follow(sorted_.table());
  }
  void catch_up() override { passed_.read(); }
  std::optional<Duration> lateness_horizon() const override {
    return window_ && !partitioning().input->has_signs() ? std::optional(Duration::max()) : std::nullopt;
  }
  void before_snapshot(CheckpointId) override { passed_.save(); }

  void process(BatchPtr batch, std::uint32_t) override {
    const RowBatch& in = rows_of(*batch);
    keys_.assign(in, partitioning().key);
    sorted_.prefetch(keys_.all());
    std::size_t late = 0;
    std::int64_t earliest = EventTime::max().ms;
    for (std::size_t row = 0; row < in.size(); ++row) {
      const std::int64_t due = due_time(in, row);
      earliest = std::min(earliest, due);
      if (passed_.has_passed(due, keys_[row].hash)) ++late;
      else apply(sorted_.partition_of(keys_[row]), in, row, due);
    }
    passed_.count_late(late, earliest);
    sorted_.release();
  }

  Progress on_watermark(EventTime time) override {
    const EventTime closed{clock_.closed_until(time.ms)};
    passed_.advance(closed);
    std::size_t room = context().batch_records();
    due_.wake_some(closed.ms);
    for (auto due = due_.earliest(); due && *due <= closed.ms && room > 0; due = due_.earliest()) {
      const Slot partition = due_.take_due(*due);
      if (partition == kNoSlot) break;  // the next partition is on disk
      if (window_) passed_.sent(*due);
      room -= send_some(partition, room);
      if (!sorted_.rows(partition).empty()) due_.set(partition, *due);
    }
    out_.flush();
    sorted_.release();
    return room == 0 || sorted_.table().is_due_on_disk(DueLane::First, closed.ms) ? Progress::More : Progress::Done;
  }

 private:
  std::int64_t due_time(const RowBatch& in, std::size_t row) const {
    if (!window_ || in.column(window_->column).is_null(row)) return EventTime::max().ms;
    return in.column(window_->column).values<std::int64_t>()[row] - 1;
  }

  void apply(Slot partition, const RowBatch& in, std::size_t row, std::int64_t due) {
    if (in.sign(row) < 0) {
      if (const auto position = sorted_.find(partition, in, row)) sorted_.take(partition, *position);
      return;
    }
    const std::size_t kept = partitioning().input->has_signs() ? RankRange::kAll : ranks_.last;
    const std::size_t position = sorted_.position_for(partition, in, row, kept);
    if (position == kept) return;
    sorted_.insert(partition, position, in, row, {.time = due});
    if (sorted_.rows(partition).size() > kept) sorted_.take(partition, kept);
    due_.set(partition, due);
  }

  /// Emits up to `most` rows of a partition, and returns how many were removed.
  std::size_t send_some(Slot partition, std::size_t most) {
    const SlotSequence& rows = sorted_.rows(partition);
    const std::size_t count = std::min(most, rows.size());
    auto rank = static_cast<std::size_t>(sorted_.head(rows.at(0)).number);
    for (std::size_t i = 0; i < count; ++i) {
      const std::string_view row = sorted_.row(sorted_.take(partition, 0));
      ++rank;
      if (rank <= ranks_.skipped || rank > ranks_.last) continue;
      if (numbered_) out_.add(1, row, static_cast<std::int64_t>(rank));
      else out_.add(1, row);
    }
    if (!rows.empty()) sorted_.edit_head(rows.at(0)).number = static_cast<std::int64_t>(rank);
    return count;
  }

  void expire(Slot, std::int64_t) override {}

  RankRange ranks_;
  bool numbered_;
  std::optional<WindowEnd> window_;
  WindowClock clock_;
  SortedPartitions sorted_;
  SlotTimers due_;  // when each partition is due
  PassedTime passed_;
  PackedEmitter out_;
  RowKeys keys_;
};

}  // namespace

OperatorFactory final_ranks(RankSpec spec, std::optional<WindowEnd> window) {
  return [spec = std::move(spec), window = std::move(window)] { return std::make_unique<FinalRanks>(spec, window); };
}

}  // namespace weir::rows
