#include <weir/rows/first_reading.hpp>

#include <set>

#include <weir/rows/controlled_source.hpp>

namespace weir::rows {
namespace {

class FirstReading final : public HiddenSource {
 public:
  using HiddenSource::HiddenSource;

  void open(OperatorContext& context) override {
    HiddenSource::open(context);
    for (const auto& [split, position] : spec().is_snapshot ? splits().positions() : SplitPositions()) rows_ += position.record;
  }

  /// The changes that follow a snapshot have no limit, since they may arrive faster than it allows.
  Poll poll(std::size_t max_records) override {
    const bool is_limited = spec().is_snapshot ? consistency() == SourceConsistency::Copying : !caught_up_;
    return is_limited ? limited_poll(max_records) : source().poll(max_records);
  }

  /// Only the position of a snapshot counts the rows of all its tables.
  void on_read(const std::string& split, const SplitPosition& reached, const ReadResult& result) override {
    if (spec().is_snapshot) count(static_cast<std::size_t>(reached.record - rows_));
    if (!caught_up_ && has_read_all(result) && consistency() != SourceConsistency::Copying) read_.insert(split);
  }
  void on_rows(std::size_t rows) override {
    if (!spec().is_snapshot) count(rows);
  }
  bool commits() const override { return spec().is_snapshot; }

  void before_snapshot(CheckpointId checkpoint) override {
    source().before_snapshot(checkpoint);
    const auto is_read = [&](const auto& known) { return known.second.record.ended || read_.contains(known.second.record.split); };
    caught_up_ = caught_up_ || std::ranges::all_of(splits().all(), is_read);
    report({caught_up_ && consistency() != SourceConsistency::Copying, rows_});
  }

 private:
  void count(std::size_t rows) {
    charge(rows);
    rows_ += static_cast<std::int64_t>(rows);
  }

  std::set<std::string> read_;
  std::int64_t rows_ = 0;
  bool caught_up_ = false;
};

/// The same for a source without splits, which begins with a snapshot: the view of another job.
class FirstSnapshot final : public SourceOperator, public SourceTransactions {
 public:
  FirstSnapshot(std::unique_ptr<Operator> source, ReplaySpec spec) : source_(std::move(source)), spec_(std::move(spec)) {}

  void open(OperatorContext& context) override {
    context_ = &context;
    source_->open(context);
    mark_ = &CheckpointMark::declare(context.state(), backfill::kProgressMark);
    limit_.emplace(spec_.rows_per_second, context.now());
  }

  /// A poll that does not wait counts as a full one.
  Poll poll(std::size_t max_records) override {
    auto& source = dynamic_cast<SourceOperator&>(*source_);
    if (consistency() != SourceConsistency::Copying) return source.poll(max_records);
    const std::size_t allowed = limit_->allowed(max_records, context_->now());
    const Poll result = allowed == 0 ? Poll{Poll::State::Wait, limit_->next()} : source.poll(allowed);
    if (result.state != Poll::State::More) return result;
    limit_->read(allowed);
    rows_ += static_cast<std::int64_t>(allowed);
    return result;
  }

  void before_snapshot(CheckpointId checkpoint) override {
    source_->before_snapshot(checkpoint);
    mark_->set({consistency() != SourceConsistency::Copying, rows_}, spec_.title);
  }
  void on_complete(CheckpointId checkpoint) override { source_->on_complete(checkpoint); }
  SourceConsistency consistency() const override { return dynamic_cast<const SourceTransactions&>(*source_).consistency(); }

 private:
  std::unique_ptr<Operator> source_;
  const ReplaySpec spec_;
  OperatorContext* context_ = nullptr;
  CheckpointMark* mark_ = nullptr;
  std::optional<SourceLimit> limit_;
  std::int64_t rows_ = 0;
};

}  // namespace

OperatorFactory first_reading(OperatorFactory source, ReplaySpec spec) {
  return [source = std::move(source), spec = std::move(spec)]() -> std::unique_ptr<Operator> {
    std::unique_ptr<Operator> made = source();
    if (dynamic_cast<ReadSplits*>(made.get()) == nullptr) return std::make_unique<FirstSnapshot>(std::move(made), spec);
    return std::make_unique<FirstReading>(std::move(made), spec);
  };
}

}  // namespace weir::rows
