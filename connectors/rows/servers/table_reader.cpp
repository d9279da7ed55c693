#include <weir/tables/table_reader.hpp>

#include <algorithm>
#include <utility>

#include <weir/dataflow/operator_clock.hpp>
#include <weir/tables/table_advice.hpp>

namespace weir::rows {
namespace {

enum class PacedBy : std::uint8_t { BatchSize, Position };

class TableSplitReader final : public AnySplitReader {
 public:
  TableSplitReader(std::unique_ptr<AnySplitReader> reader, double rows_per_second, PacedBy paced_by, OperatorContext& context)
      : reader_(std::move(reader)), paced_by_(paced_by), rows_per_ms_(rows_per_second / 1000), context_(context), looked_(context.now()) {
    use_monotonic_clock(context);
  }

  ReadResult read_any(AnyBatch& batch, std::size_t max_records) override {
    return with_table_advice([&] { return rows_per_ms_ > 0 ? read_paced(batch, max_records) : reader_->read_any(batch, max_records); });
  }
  SplitPosition position() const override { return reader_->position(); }
  SplitLag split_lag() const override { return reader_->split_lag(); }

 private:
  ReadResult read_paced(AnyBatch& batch, std::size_t max_records) {
    constexpr double kLongestSavingMs = 100;  // a split that was silent does not make up for it
    const ProcessingTime now = context_.now();
    const auto passed_ms = static_cast<double>((now - std::exchange(looked_, now)).count());
    allowed_ = std::min(allowed_ + passed_ms * rows_per_ms_, 1 + kLongestSavingMs * rows_per_ms_);
    if (allowed_ < 1) return ReadResult::cannot_read(Duration(1 + static_cast<std::int64_t>((1 - allowed_) / rows_per_ms_)));
    const std::int64_t before = position().record;
    const ReadResult result = reader_->read_any(batch, static_cast<std::size_t>(std::min(allowed_, static_cast<double>(max_records))));
    allowed_ -= paced_by_ == PacedBy::Position ? static_cast<double>(position().record - before) : static_cast<double>(batch.size());
    return result;
  }

  std::unique_ptr<AnySplitReader> reader_;
  PacedBy paced_by_;
  double rows_per_ms_;
  OperatorContext& context_;
  ProcessingTime looked_;
  double allowed_ = 1;  // rows
};

}  // namespace

std::unique_ptr<AnySplitReader> table_reader(std::unique_ptr<AnySplitReader> reader, double rows_per_second, OperatorContext& context) {
  return std::make_unique<TableSplitReader>(std::move(reader), rows_per_second, PacedBy::BatchSize, context);
}

std::unique_ptr<AnySplitReader> shared_table_reader(std::unique_ptr<AnySplitReader> reader, double rows_per_second,
                                                    OperatorContext& context) {
  return std::make_unique<TableSplitReader>(std::move(reader), rows_per_second, PacedBy::Position, context);
}

}  // namespace weir::rows
