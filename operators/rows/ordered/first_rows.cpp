// "counts":  partition -> FirstRows::Count
#include <weir/rows/rank_operators.hpp>

#include <utility>

#include <weir/rows/time_ordered_operator.hpp>

namespace weir::rows {
namespace {

class FirstRows final : public TimeOrderedOperator {
 public:
  FirstRows(const RankSpec& spec, std::optional<std::uint32_t> time_column, LimitProgressPtr progress)
      : TimeOrderedOperator(spec.partitioning, {.column = time_column}),
        ranks_(spec.ranks),
        numbered_(spec.numbered),
        progress_(std::move(progress)) {}

  void open(OperatorContext& context) override {
    TimeOrderedOperator::open(context);
    counts_ =
        &RowTable::declare(context.state(), partitioning().key_table_name("counts"),
                           {.inline_bytes = 2 * sizeof(Count),
                            .forgetting = [this](const RowTable&, Slot slot) { cancel_expiry(slot); },
                            .restored = [this](const RowTable& table, Slot slot) { restored(slot, head_in<Count>(table.value(slot))); },
                            .on_disk = on_disk([](std::string_view value) { return head_in<Count>(value).written; })});
    follow(*counts_);
    if (progress_) progress_->attach();
  }

  void on_complete(CheckpointId checkpoint) override {
    TimeOrderedOperator::on_complete(checkpoint);
    if (progress_) progress_->report(limit_);
  }

 private:
  struct Count {
    std::int64_t written = 0;
    std::uint64_t rows = 0;
  };

  void restored(Slot slot, const Count& count) {
    written(slot, count.written);
    if (count.rows >= ranks_.last) limit_ = LimitState::Exceeded;
  }

  void fetch(std::span<const RowKey> partitions) override { fetch_and_expire(*counts_, partitions); }

  bool is_full(Slot slot) const { return head_in<Count>(counts_->value(slot)).rows >= ranks_.last; }

  /// As in Flink, a row exactly at the watermark is not late.
  Arrival arrive(const RowKey& partition, std::int64_t time) override {
    if (has_passed(partition, (EventTime{time} + Duration(1)).ms)) return Arrival::Late;
    const Slot slot = counts_->find(partition);
    return slot != kNoSlot && is_full(slot) ? Arrival::Needless : Arrival::Waits;
  }

  void consume(const Ordered& rows) override {
    counts_->find_or_add(rows.keys.all(), sizeof(Count), slots_);
    sent_.clear();
    Vector numbers(Storage::Int64);
    for (std::uint32_t row = 0; row < slots_.size(); ++row) {
      if (is_full(slots_[row])) {
        limit_ = LimitState::Exceeded;
        continue;
      }
      auto& count = head_in<Count>(counts_->edit(slots_[row]));
      count.written = now();
      written(slots_[row], now());
      if (++count.rows <= ranks_.skipped) continue;
      if (count.rows == ranks_.last) limit_ = LimitState::Reached;
      sent_.push_back(row);
      if (numbered_) numbers.push(static_cast<std::int64_t>(count.rows));
    }
    if (progress_) progress_->report(limit_);
    if (sent_.empty()) return;
    Vectors columns = sent_.size() == slots_.size() ? rows.batch.columns : gather(rows.batch.columns, sent_);
    if (numbered_) columns.push_back(share(std::move(numbers)));
    send(std::move(columns), sent_.size());
  }

  void expire(Slot partition, std::int64_t) override { counts_->erase(partition); }

  RankRange ranks_;
  bool numbered_;
  LimitProgressPtr progress_;            // may be null; otherwise there is only one partition
  LimitState limit_ = LimitState::Open;  // of that partition
  RowTable* counts_ = nullptr;
  std::vector<Slot> slots_;
  RowNumbers sent_;
};

}  // namespace

OperatorFactory first_rows(RankSpec spec, std::optional<std::uint32_t> time_column) {
  return [spec = std::move(spec), time_column] { return std::make_unique<FirstRows>(spec, time_column, nullptr); };
}

OperatorFactory first_arrivals(RankSpec spec, LimitProgressPtr progress) {
  return [spec = std::move(spec), progress = std::move(progress)] { return std::make_unique<FirstRows>(spec, std::nullopt, progress); };
}

}  // namespace weir::rows
