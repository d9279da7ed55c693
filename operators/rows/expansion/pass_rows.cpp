#include <weir/rows/pass_rows.hpp>

#include <algorithm>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/shown_row.hpp>

namespace weir::rows {
namespace {

class PassRows final : public ContextOperator {
 public:
  explicit PassRows(PassSpec spec) : spec_(std::move(spec)) {}

  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t) override {
    RowBatch& in = rows_of(*batch);
    in.row_type = spec_.output;
    const bool suspect = std::ranges::any_of(spec_.required, [&](std::uint32_t column) { return in.column(column).has_nulls(); });
    if (!suspect) return context().emit(0, std::move(batch));
    kept_.clear();
    for (std::uint32_t row = 0; row < in.size(); ++row) {
      const auto missing = std::ranges::find_if(spec_.required, [&](std::uint32_t column) { return in.column(column).is_null(row); });
      const bool complete = missing == spec_.required.end();
      if (!complete && spec_.drops_nulls) continue;
      if (!complete && in.sign(row) > 0) fail(in, row, *missing);  // a deletion among upserts may have only its key
      kept_.push_back(row);
    }
    if (kept_.size() == in.size()) context().emit(0, std::move(batch));
    else context().emit(0, in.gather(kept_));
  }

 private:
  [[noreturn]] void fail(const RowBatch& in, std::uint32_t row, std::uint32_t column) const {
    throw PermanentFailure(
        "column '" + spec_.output->fields()[column].name + "' of " + spec_.table +
        " is NOT NULL, but a row has NULL there; filter such rows out, or SET 'table.exec.sink.not-null-enforcer' = 'DROP'" +
        shown_row(spec_.output->fields(), in.columns, row));
  }

  PassSpec spec_;
  RowNumbers kept_;
};

}  // namespace

OperatorFactory pass_rows(PassSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<PassRows>(spec); };
}

}  // namespace weir::rows
