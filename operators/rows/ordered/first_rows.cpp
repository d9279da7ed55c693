// "counts":  partition -> FirstRows::Count
#include <weir/rows/rank_operators.hpp>

#include <utility>

#include <weir/rows/time_ordered_operator.hpp>

namespace weir::rows {
namespace {

class FirstRows final : public TimeOrderedOperator {
 public:
  FirstRows(const RankSpec& spec, std::optional<std::uint32_t> time_column)
      : TimeOrderedOperator(spec.partitioning, {.column = time_column}), ranks_(spec.ranks), numbered_(spec.numbered) {}

  void open(OperatorContext& context) override {
    TimeOrderedOperator::open(context);
    counts_ = &RowTable::declare(
        context.state(), partitioning().key_table_name("counts"),
        {.inline_bytes = 2 * sizeof(Count),
         .forgetting = [this](const RowTable&, Slot slot) { cancel_expiry(slot); },
         .restored = [this](const RowTable& table, Slot slot) { written(slot, head_in<Count>(table.value(slot)).written); },
         .on_disk = on_disk([](std::string_view value) { return head_in<Count>(value).written; })});
    follow(*counts_);
  }

 private:
  struct Count {
    std::int64_t written = 0;
    std::uint64_t rows = 0;
  };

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
      if (is_full(slots_[row])) continue;
      auto& count = head_in<Count>(counts_->edit(slots_[row]));
      count.written = now();
      written(slots_[row], now());
      if (++count.rows <= ranks_.skipped) continue;
      sent_.push_back(row);
      if (numbered_) numbers.push(static_cast<std::int64_t>(count.rows));
    }
    if (sent_.empty()) return;
    Vectors columns = sent_.size() == slots_.size() ? rows.batch.columns : gather(rows.batch.columns, sent_);
    if (numbered_) columns.push_back(share(std::move(numbers)));
    send(std::move(columns), sent_.size());
  }

  void expire(Slot partition, std::int64_t) override { counts_->erase(partition); }

  RankRange ranks_;
  bool numbered_;
  RowTable* counts_ = nullptr;
  std::vector<Slot> slots_;
  RowNumbers sent_;
};

}  // namespace

OperatorFactory first_rows(RankSpec spec, std::optional<std::uint32_t> time_column) {
  return [spec = std::move(spec), time_column] { return std::make_unique<FirstRows>(spec, time_column); };
}

}  // namespace weir::rows
