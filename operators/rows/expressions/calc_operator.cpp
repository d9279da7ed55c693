#include <weir/rows/calc_operator.hpp>

#include <utility>

#include <weir/operators/typed_operator.hpp>
#include <weir/rows/evaluator.hpp>

namespace weir::rows {
namespace {

/// `rows` must be ascending.
template <class T>
void keep_rows(std::vector<T>& entries, const RowNumbers& rows) {
  if (entries.empty()) return;
  T* const data = entries.data();
  std::size_t count = 0;
  for (const std::uint32_t row : rows) data[count++] = data[row];
  entries.resize(count);
}

class CalcOperator final : public ContextOperator {
 public:
  explicit CalcOperator(const CalcSpec& spec)
      : filters_(!spec.condition.is_true()),
        evaluator_(filters_ ? Evaluator(spec.condition, spec.results) : Evaluator(spec.results)),
        output_(spec.output) {}

  void open(OperatorContext& context) override {
    ContextOperator::open(context);
    evaluator_.open(context);
  }
  bool opens_ahead() const override { return true; }

  void process(BatchPtr batch, std::uint32_t) override {
    RowBatch& rows = rows_of(*batch);
    rows.columns = evaluator_.evaluate(rows.columns, rows.size());
    rows.row_type = output_;
    if (filters_ && evaluator_.passed().size() != rows.size()) {
      keep_rows(rows.times, evaluator_.passed());
      keep_rows(rows.signs, evaluator_.passed());
    }
    context().emit(0, std::move(batch));
  }

  Progress finish() override {
    if (context().watermark() == EventTime::max()) evaluator_.finish();  // otherwise the job is only being stopped
    return Progress::Done;
  }

 private:
  bool filters_;
  Evaluator evaluator_;
  RowTypePtr output_;
};

}  // namespace

OperatorFactory calc_operator(CalcSpec spec) {
  return [spec = std::move(spec)] { return std::make_unique<CalcOperator>(spec); };
}

}  // namespace weir::rows
