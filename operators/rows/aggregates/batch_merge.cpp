#include <weir/rows/batch_merge.hpp>

#include <algorithm>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/batch_groups.hpp>

namespace weir::rows {
namespace {

class BatchMerge final : public ContextOperator {
 public:
  BatchMerge(AggregateSpec spec, const std::optional<Windows>& windows)
      : spec_(std::move(spec)),
        aggregates_(spec_.calls, spec_.input->fields(), RowType::Signs::None),
        adder_(aggregates_, std::nullopt),
        spare_(aggregates_) {
    if (windows) slicer_.emplace(*windows);
  }

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t /*input*/) override {
    RowBatch& rows = rows_of(*batch);
    if (pays_for(rows)) return context().emit(0, merged(rows));
    if (!no_cells_ || no_cells_->size() != rows.size()) no_cells_ = share(Vector(spec_.output->fields().back().type, rows.size()));
    rows.row_type = spec_.output;
    rows.columns.push_back(no_cells_);
    context().emit(0, std::move(batch));
  }

 private:
  static constexpr std::size_t kLeastRowsToAGroup = 4;  // a merged row costs the receiver about as much as this many ordinary rows
  static constexpr std::size_t kBatchesOfRest = 31;     // batches to pass through after one for which merging did not pay off

  bool pays_for(const RowBatch& rows) {
    if (context().parallelism() == 1 || rows.size() < kLeastRowsToAGroup) return false;
    if (rest_ > 0) {
      --rest_;
      return false;
    }
    Vectors key = rows.columns_at(spec_.key.key);
    if (slicer_) key.push_back(share(slicer_->slices_of(rows.columns, rows.size(), 0)));
    in_batch_.assign(key, rows.size());
    if (in_batch_.size() * kLeastRowsToAGroup > rows.size()) rest_ = kBatchesOfRest;
    return rest_ == 0;
  }

  RowBatchPtr merged(const RowBatch& rows) {
    adder_.add(rows, 0, in_batch_.numbers(), spare_.make(in_batch_.size()));
    Vector words(Storage::Int64, spare_.words().size());
    std::ranges::copy(spare_.words(), words.edit<std::int64_t>().begin());
    RowNumbers ends(in_batch_.size());
    for (std::size_t i = 0; i < ends.size(); ++i) ends[i] = static_cast<std::uint32_t>((i + 1) * (words.size() / ends.size()));
    RowBatchPtr out = rows.gather(in_batch_.firsts());
    out->row_type = spec_.output;
    out->columns.push_back(share(Vector::lists_of(share(std::move(words)), ends)));
    return out;
  }

  const AggregateSpec spec_;
  std::optional<Slicer> slicer_;
  Aggregates aggregates_;
  RowAdder adder_;
  SpareGroups spare_;
  BatchGroups in_batch_;
  VectorPtr no_cells_;
  std::size_t rest_ = 0;
};

}  // namespace

bool can_merge_batches(const AggregateSpec& spec) {
  return !spec.input->has_signs() && Aggregates(spec.calls, spec.input->fields(), RowType::Signs::None).commutes();
}

RowTypePtr merged_row_type(const RowType& input) {
  Fields fields = input.fields();
  fields.push_back({"$merged", DataType::array(DataType::of(TypeId::BigInt).not_null()).not_null()});
  return make_row_type(std::move(fields));
}

OperatorFactory batch_merge(AggregateSpec spec, std::optional<Windows> windows) {
  return [spec = std::move(spec), windows = std::move(windows)] { return std::make_unique<BatchMerge>(spec, windows); };
}

}  // namespace weir::rows
