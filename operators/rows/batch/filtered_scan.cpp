#include <weir/rows/filtered_scan.hpp>

#include <numeric>
#include <utility>

#include <weir/dataflow/pause_listener.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/row_batch.hpp>

namespace weir::rows {
namespace {

class WaitingSource final : public SourceOperator, public PauseListener {
 public:
  WaitingSource(std::unique_ptr<Operator> source, std::vector<ColumnFilter> filters)
      : source_(std::move(source)), awaited_(std::move(filters)) {}

  void check_start(const StartCheck& check) override { source_->check_start(check); }
  void open(OperatorContext& context) override {
    source_->open(context);
    wake_ = context.waker();
    if (context.attempt().job != 0) awaited_.clear();
  }

  Poll poll(std::size_t max_records) override {
    for (; !awaited_.empty(); awaited_.pop_back()) {
      std::optional<RuntimeFilter::Keys> keys = awaited_.back().filter->keys(wake_);
      if (!keys) return {Poll::State::Wait, {}};
      complete_.push_back(std::move(*keys));
    }
    return static_cast<SourceOperator&>(*source_).poll(max_records);
  }

  void before_snapshot(CheckpointId checkpoint) override { source_->before_snapshot(checkpoint); }
  void on_complete(CheckpointId checkpoint) override { source_->on_complete(checkpoint); }
  void show_figures() override { source_->show_figures(); }
  void on_paused() override { dynamic_cast<PauseListener&>(*source_).on_paused(); }

 private:
  std::unique_ptr<Operator> source_;  // a ReadSplits
  std::vector<ColumnFilter> awaited_;
  std::vector<RuntimeFilter::Keys> complete_;  // held so that they are built only once
  Waker wake_;
};

class ApplyRuntimeFilters final : public ContextOperator {
 public:
  explicit ApplyRuntimeFilters(std::vector<ColumnFilter> filters) : filters_(std::move(filters)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    const RowBatch& in = rows_of(*batch);
    rows_.resize(in.size());
    std::iota(rows_.begin(), rows_.end(), 0);
    for (RuntimeFilters::Active& filter : filters_.next_batch()) {
      if (filter.suspended == 0) RuntimeFilters::select(filter, in.columns[filter.column], rows_);
    }
    if (rows_.size() == in.size()) context().emit(0, std::move(batch));
    else if (!rows_.empty()) context().emit(0, in.gather(rows_));
  }

 private:
  RuntimeFilters filters_;
  RowNumbers rows_;
};

}  // namespace

OperatorFactory waiting_for_filters(OperatorFactory source, std::vector<ColumnFilter> filters) {
  return [source = std::move(source), filters = std::move(filters)] { return std::make_unique<WaitingSource>(source(), filters); };
}

OperatorFactory apply_runtime_filters(std::vector<ColumnFilter> filters) {
  return [filters = std::move(filters)] { return std::make_unique<ApplyRuntimeFilters>(filters); };
}

}  // namespace weir::rows
