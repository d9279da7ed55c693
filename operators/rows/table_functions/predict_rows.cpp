#include <weir/rows/predict_rows.hpp>

#include <weir/operators/model_operator.hpp>
#include <weir/rows/model_vectors.hpp>

namespace weir::rows {
namespace {

std::vector<ModelColumn> model_columns_of(const Fields& fields) {
  std::vector<ModelColumn> columns;
  for (const Field& field : fields) {
    const std::optional<ModelColumn> column = model_column_of(field);
    if (!column) throw Failure("a model column cannot have the type " + to_text(field.type));
    columns.push_back(*column);
  }
  return columns;
}

class PredictRows final : public ModelOperator {
 public:
  PredictRows(ModelPlan plan, PredictSpec spec, FunctionLayout layout)
      : ModelOperator(std::move(plan)), spec_(std::move(spec)), layout_(std::move(layout)) {}

  void process(BatchPtr batch, std::uint32_t input) override {
    const RowBatch& in = rows_of(*batch);
    if (input == kVersionsInput) return follow_rows(in);
    Vectors added;
    const std::string version = score(model_rows_of(in.columns_at(layout_.arguments), in.size()),
                                      [&](const ModelScores& scores) { added = vectors_of(scores, in.size()); });
    if (spec_.version_column) {
      Vector name(Storage::Text);
      name.push(Text(version));
      added.insert(added.begin() + static_cast<std::ptrdiff_t>(*spec_.version_column), gather(name, RowNumbers(in.size(), 0)));
    }
    RowBatchPtr out = layout_.extend(in, added);
    out->origin = in.origin;
    context().emit(0, std::move(out));
  }

 private:
  void follow_rows(const RowBatch& in) {
    for (std::size_t row = 0; row < in.size(); ++row) {
      const auto text = [&](std::size_t column) {
        return std::string(in.column(column).is_null(row) ? "" : in.column(column).values<Text>()[row].view());
      };
      follow({.version = text(0), .path = text(1), .model = text(2), .action = text(3)});
    }
  }

  Vectors vectors_of(const ModelScores& scores, std::size_t size) const {
    Vectors vectors;
    for (std::size_t i = 0; i < spec_.outputs.size(); ++i) vectors.push_back(share(vector_of_scores(scores.columns[i], spec_.outputs[i])));
    if (scores.rows.size() == size) return vectors;
    RowNumbers places(size, kNoRow);
    for (std::uint32_t i = 0; i < scores.rows.size(); ++i) places[scores.rows[i]] = i;
    return gather(vectors, places);
  }

  PredictSpec spec_;
  FunctionLayout layout_;
};

}  // namespace

OperatorFactory predict_rows(const PredictSpec& spec, const FunctionLayout& layout) {
  const ModelPlan plan(spec.options, model_columns_of(spec.inputs), model_columns_of(spec.outputs));
  return [plan, spec, layout] { return std::make_unique<PredictRows>(plan, spec, layout); };
}

}  // namespace weir::rows
