#include <weir/rows/shared_index.hpp>

#include <weir/dataflow/running_task.hpp>
#include <weir/operators/typed_operator.hpp>
#include <weir/rows/calls.hpp>
#include <weir/rows/forwarding_operator.hpp>
#include <weir/rows/side_state.hpp>

namespace weir::rows {
namespace {

/// The rows are stored like the left side of an inner join.
class SharedIndex final : public ContextOperator, public CurrentRows {
 public:
  SharedIndex(const JoinSide& side, std::optional<Duration> time_to_live)
      : spec_{JoinType::Inner, {side, side}, std::vector<bool>(side.key.key.size()), boolean_of(true), {}, {}},
        time_to_live_(time_to_live),
        input_(spec_, kLeftSide) {}

  SideState& rows() { return rows_; }

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    rows_.open(context, spec_, kLeftSide, {time_to_live_});
  }
  bool opens_ahead() const override { return true; }
  void catch_up() override {
    if (JoinLog* log = rows_.log()) log->catch_up();
  }
  void before_snapshot(CheckpointId) override { rows_.take_restored(); }

  /// A checkpoint can overtake only the rows that the joins have not received yet. They get growing slices, in case each has many matches.
  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    if (in.size() <= kFirstSliceRows) return pass_on(std::move(batch), input);
    std::size_t end = 0;
    do {
      const std::size_t first = std::exchange(end, std::min(in.size(), std::max(end, std::size_t{1}) * kFirstSliceRows));
      if (end < in.size() && in.sign(end - 1) < 0) ++end;  // an update stays whole
      pass_on(in.slice(first, end - first), input);
    } while (end < in.size() && !context().output_full());
    if (end < in.size()) context().postpone(std::move(batch), end, input);
  }

  Progress on_processing_time(ProcessingTime now) override {
    rows_.expire_some(now);
    return Progress::Done;
  }

  std::size_t places(std::uint32_t) override { return rows_.places(); }
  CurrentRow row_at(std::uint32_t, std::size_t place) override { return rows_.row_at(spec_, kLeftSide, place); }

 private:
  static constexpr std::size_t kFirstSliceRows = 12;

  void pass_on(BatchPtr batch, std::uint32_t input) {
    if (input > 0) return context().emit(relay_port(input), std::move(batch));
    const RowBatch& in = rows_of(*batch);
    input_.assign(in);
    rows_.fetch(input_.keys());
    rows_.expire(context().now());
    RowNumbers stored;
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      if (!input_.matches_nothing(row) && store(row, in.sign(row))) stored.push_back(row);
    }
    context().emit(0, stored.size() == in.size() ? std::move(batch) : in.gather(stored));
  }

  /// Returns false for the retraction of a row that was never inserted, which the joins could no longer recognize.
  bool store(std::uint32_t row, Sign sign) {
    const RowKey& key = input_.key(row);
    const std::string_view packed = input_.packed(row);
    if (JoinLog* log = rows_.log()) {
      if (rows_.expiry_time() > log->gone_until()) log->add(key, rows_.expiry_time(), packed);
      return true;
    }
    if (sign < 0 && !time_to_live_ && !rows_.counted().contains(key, packed)) return false;
    rows_.counted().change(key, packed, {sign, 0, rows_.expiry_time()});
    return true;
  }

  JoinSpec spec_;
  std::optional<Duration> time_to_live_;
  JoinInput input_;
  SideState rows_;
};

}  // namespace

OperatorFactory shared_index(JoinSide side, std::optional<Duration> time_to_live) {
  return [side = std::move(side), time_to_live] { return std::make_unique<SharedIndex>(side, time_to_live); };
}

SideState* rows_of_shared_index(OperatorContext& join) {
  Operator* head = task_head(join);
  if (auto* wrapper = dynamic_cast<ForwardingOperator*>(head)) head = &wrapper->innermost();
  auto* index = dynamic_cast<SharedIndex*>(head);
  return index != nullptr ? &index->rows() : nullptr;
}

}  // namespace weir::rows
