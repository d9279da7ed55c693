#include <weir/rows/arrival_time.hpp>

#include <algorithm>

#include <weir/operators/typed_operator.hpp>
#include <weir/state/annotations.hpp>

namespace weir::rows {
namespace {

class ArrivalTime final : public ContextOperator {
 public:
  explicit ArrivalTime(RowTypePtr output) : output_(std::move(output)) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    stored_ = &context.state().list<EventTime>(annotation_name("clock"), ChunkKind::Union);
    catch_up();
    context.wake_at(context.now());
  }
  /// The wall clock may be behind that of the previous attempt, whose closed windows would drop the new rows as late.
  void catch_up() override {
    for (const EventTime time : *stored_) now_ = std::max(now_, time.ms);
  }
  void before_snapshot(CheckpointId /*checkpoint*/) override { stored_->assign(1, EventTime{now_}); }
  bool opens_ahead() const override { return true; }
  bool makes_watermarks() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    RowBatch& rows = rows_of(*batch);
    Vector times(Storage::Int64, rows.size());
    std::ranges::fill(times.edit<std::int64_t>(), now());
    rows.columns.push_back(share(std::move(times)));
    rows.row_type = output_;
    context().emit(0, std::move(batch));
  }

  Progress on_processing_time(ProcessingTime time) override {
    constexpr std::int64_t kTickMs = 100;  // the ticks are aligned to it, so most windows close without delay
    if (has_ended_) return Progress::Done;
    context().emit_watermark({now() - 1});
    context().wake_at({time.ms - time.ms % kTickMs + kTickMs});
    return Progress::Done;
  }

  Progress on_watermark(EventTime time) override {
    has_ended_ = time == EventTime::max();
    if (has_ended_) context().emit_watermark(time);
    return Progress::Done;
  }

 private:
  std::int64_t now() { return now_ = std::max(now_, context().now().ms); }

  const RowTypePtr output_;
  std::vector<EventTime>* stored_ = nullptr;
  std::int64_t now_ = 0;
  bool has_ended_ = false;
};

}  // namespace

OperatorFactory arrival_time(RowTypePtr output) {
  return [output = std::move(output)] { return std::make_unique<ArrivalTime>(output); };
}

}  // namespace weir::rows
