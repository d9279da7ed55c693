#include <weir/rows/fixed_snapshot.hpp>

#include <atomic>

#include <weir/dataflow/task_services.hpp>
#include <weir/rows/controlled_source.hpp>

namespace weir::rows {
namespace {

constexpr Duration kPauseCheckInterval{200};  // after its end, a snapshot only watches the live source

/// Owned by both factories and their operators. Only the first tasks use it, which run in one process.
struct SnapshotEnd {
  std::atomic<std::uint64_t> offset = UINT64_MAX;
  std::atomic<bool> is_unreachable = false;  // the live source is paused before it
};

class FixedSnapshot final : public HiddenSource {
 public:
  FixedSnapshot(std::unique_ptr<Operator> source, ReplaySpec spec, std::shared_ptr<SnapshotEnd> end)
      : HiddenSource(std::move(source), std::move(spec)), end_(std::move(end)) {}

  void open(OperatorContext& context) override {
    HiddenSource::open(context);
    for (const auto& [split, position] : splits().positions()) rows_ += position.record;
    if (context.task() == 0) end_->offset = UINT64_MAX;
  }

  Poll poll(std::size_t max_records) override {
    if (context().task() != 0 || consistency() != SourceConsistency::BetweenTransactions) return limited_poll(max_records);
    end_->offset = source().log_offset();
    if (spec().needs_all_input && end_->is_unreachable) {
      throw PermanentFailure("the job does not read " + spec().title +
                             " now, so a sink would keep the keys of recently deleted rows; to accept that, pass --backfill retained");
    }
    return {Poll::State::Wait, context().now() + kPauseCheckInterval};
  }

  void on_read(const std::string&, const SplitPosition& reached, const ReadResult&) override {
    charge(static_cast<std::size_t>(reached.record - std::exchange(rows_, reached.record)));
  }

  void before_snapshot(CheckpointId checkpoint) override {
    source().before_snapshot(checkpoint);
    report({consistency() == SourceConsistency::BetweenTransactions, rows_});
  }

 private:
  const std::shared_ptr<SnapshotEnd> end_;
  std::int64_t rows_ = 0;
};

/// The live source, which reports with each checkpoint whether it has passed the snapshot.
class PassingSource final : public ControlledSource {
 public:
  PassingSource(std::unique_ptr<Operator> source, ReplaySpec spec, std::shared_ptr<SnapshotEnd> end)
      : ControlledSource(std::move(source)), spec_(std::move(spec)), end_(std::move(end)) {}

  void open(OperatorContext& context) override {
    ControlledSource::open(context);
    mark_ = &CheckpointMark::declare(context.state(), backfill::kProgressMark);
  }

  Poll poll(std::size_t max_records) override {
    is_paused_ = false;
    return source().poll(max_records);
  }
  void on_paused() override {
    is_paused_ = true;
    ControlledSource::on_paused();
  }
  /// The log may pass the snapshot without any row for this source.
  void on_read(const std::string&, const SplitPosition&, const ReadResult&) override {
    if (!has_passed_ && context().task() == 0) context().task_services().note_change();
  }

  void before_snapshot(CheckpointId checkpoint) override {
    source().before_snapshot(checkpoint);
    if (context().task() != 0) return;
    has_passed_ = consistency() != SourceConsistency::Copying && source().log_offset() >= end_->offset;
    end_->is_unreachable = is_paused_ && !has_passed_;
    mark_->set({.ready = has_passed_ || (is_paused_ && !spec_.needs_all_input)}, spec_.title);
  }

 private:
  const ReplaySpec spec_;
  const std::shared_ptr<SnapshotEnd> end_;
  CheckpointMark* mark_ = nullptr;
  bool is_paused_ = false;
  bool has_passed_ = false;  // at the last checkpoint
};

}  // namespace

SnapshotSources with_fixed_snapshot(SnapshotSources sources, const ReplaySpec& spec) {
  const auto end = std::make_shared<SnapshotEnd>();
  return {[make = std::move(sources.live), spec, end] { return std::make_unique<PassingSource>(make(), spec, end); },
          [make = std::move(sources.snapshot), spec, end] { return std::make_unique<FixedSnapshot>(make(), spec, end); }};
}

}  // namespace weir::rows
