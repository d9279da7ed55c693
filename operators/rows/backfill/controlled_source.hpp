// The bases of the operators that wrap a ReadSplits during a backfill, to observe or to limit its reads.
#pragma once

#include <algorithm>

#include <weir/dataflow/source_limit.hpp>
#include <weir/dataflow/split_control.hpp>
#include <weir/operators/source.hpp>
#include <weir/rows/checkpoint_mark.hpp>
#include <weir/rows/source_replay.hpp>

namespace weir::rows {

inline bool has_read_all(const ReadResult& result) {
  return result.state != ReadResult::State::More && result.reason == ReadResult::Reason::NothingNew;
}

class ControlledSource : public SourceOperator, public PauseListener, public SourceTransactions, public SplitControl {
 public:
  explicit ControlledSource(std::unique_ptr<Operator> source) : owned_(std::move(source)), source_(dynamic_cast<ReadSplits&>(*owned_)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    source_.set_control(*this);
    source_.open(context);
  }
  void on_complete(CheckpointId checkpoint) override { source_.on_complete(checkpoint); }
  void on_paused() override { source_.on_paused(); }
  void show_figures() override { source_.show_figures(); }
  SourceConsistency consistency() const override { return source_.consistency(); }

 protected:
  ReadSplits& source() { return source_; }
  TaskSplits& splits() { return source_.task_splits(); }
  OperatorContext& context() { return *context_; }

 private:
  std::unique_ptr<Operator> owned_;
  ReadSplits& source_;
  OperatorContext* context_ = nullptr;
};

/// A source with a rate limit and a progress report.
class HiddenSource : public ControlledSource {
 public:
  HiddenSource(std::unique_ptr<Operator> source, ReplaySpec spec) : ControlledSource(std::move(source)), spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    ControlledSource::open(context);
    mark_ = &CheckpointMark::declare(context.state(), backfill::kProgressMark);
    limit_.emplace(spec_.rows_per_second / context.parallelism(), context.now());
  }

 protected:
  const ReplaySpec& spec() const { return spec_; }
  void report(const BackfillProgress& progress) { mark_->set(progress, spec_.title); }
  /// Allows so many rows beyond the limit.
  void grant(std::int64_t rows) { credit_ += static_cast<std::size_t>(std::max<std::int64_t>(rows, 0)); }
  void charge(std::size_t rows) {
    const std::size_t free = std::min(rows, credit_);
    credit_ -= free;
    limit_->read(rows - free);
  }
  Poll limited_poll(std::size_t max_records) {
    const std::size_t allowed = std::min(max_records, limit_->allowed(max_records, context().now()) + credit_);
    return allowed == 0 ? Poll{Poll::State::Wait, limit_->next()} : source().poll(allowed);
  }

 private:
  const ReplaySpec spec_;
  CheckpointMark* mark_ = nullptr;
  std::optional<SourceLimit> limit_;
  std::size_t credit_ = 0;
};

}  // namespace weir::rows
