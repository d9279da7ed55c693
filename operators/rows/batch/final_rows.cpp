#include <weir/rows/final_rows.hpp>

#include <algorithm>
#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/row_keys.hpp>

namespace weir::rows {
namespace {

[[noreturn]] void refuse_grown_input() {
  throw PermanentFailure(
      "the input of this batch job has grown after it was read to its end; run it again from the beginning. To restore such "
      "jobs with new input in future, SET 'weir.batch.operators' = 'false'");
}

class AssumeAppendOnly final : public ContextOperator {
 public:
  explicit AssumeAppendOnly(RowTypePtr output) : output_(std::move(output)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    RowBatch& in = rows_of(*batch);
    if (std::ranges::count(in.signs, Sign{-1}) > 0) refuse_grown_input();
    in.signs.clear();
    in.row_type = output_;
    context().emit(0, std::move(batch));
  }

 private:
  RowTypePtr output_;
};

}  // namespace

OperatorFactory assume_append_only(RowTypePtr output) {
  return [output = std::move(output)] { return std::make_unique<AssumeAppendOnly>(output); };
}

void InputEnd::open(OperatorState& state, const std::string& name, ColumnList partitioned_by) {
  partitioned_by_ = std::move(partitioned_by);
  ownership_ = state.scope().ownership;
  ranges_ = &state.list<std::tuple<std::uint32_t, std::uint32_t>>(name, ChunkKind::Union);
  catch_up();
}

void InputEnd::catch_up() {
  ended_groups_.clear();
  for (auto [first, end] : std::exchange(*ranges_, {})) {
    first = std::max(first, ownership_.range.first);
    end = std::min(end, ownership_.range.end);
    if (first >= end) continue;
    ranges_->emplace_back(first, end);
    ended_groups_.resize(ownership_.groups);
    std::fill(ended_groups_.begin() + first, ended_groups_.begin() + end, true);
  }
}

void InputEnd::reach() {
  is_reached_ = true;
  *ranges_ = {{ownership_.range.first, ownership_.range.end}};
}

void InputEnd::check(const RowBatch& batch) const {
  if (is_reached_) refuse_grown_input();
  if (!was_reached()) return;
  std::vector<std::uint64_t> hashes;
  hash_rows(batch.columns_at(partitioned_by_), batch.size(), hashes);
  if (std::ranges::any_of(hashes, [this](std::uint64_t hash) { return ended_groups_[key_group_of(hash, ownership_.groups)]; }))
    refuse_grown_input();
}

}  // namespace weir::rows
