// Scores records with a pretrained ONNX or XGBoost model. <weir/weir.hpp> does not include this header.
//
//   struct Features { double amount = 0; std::optional<double> distance; };
//   struct Risk { std::int64_t label = 0; std::vector<float> probabilities; };       // both with WEIR_RECORD
//
//   weir::predict<Risk>("fraud", payments, features_of, {.model = {.path = "fraud.onnx"}})
//       .filter([](const auto& scored) { return scored.prediction && scored.prediction->label == 1; })
//
// Each record yields one result, in order and with its event time. The model's versions are the operator's state. The manual's page on
// models explains how fields map to inputs and outputs, and how to deploy a version. model_fields.hpp lists the supported field types.
#pragma once

#include <functional>
#include <optional>
#include <string>

#include <weir/operators/model_fields.hpp>
#include <weir/operators/model_operator.hpp>
#include <weir/operators/named_step.hpp>
#include <weir/operators/stream.hpp>

namespace weir {

template <class T, class Out>
struct Predicted {
  T record;
  std::optional<Out> prediction;  // absent where the model cannot score the record; see ModelNulls
  std::string version;            // the version that scored the record
};

template <class T, class Out>
constexpr auto weir_fields(const Predicted<T, Out>* /*type*/) {
  using Self = Predicted<T, Out>;
  return std::make_tuple(make_field("record", &Self::record), make_field("prediction", &Self::prediction),
                         make_field("version", &Self::version));
}
template <class T, class Out>
constexpr std::string_view weir_record_name(const Predicted<T, Out>* /*type*/) {
  return "Predicted";
}

struct PredictOptions {
  ModelOptions model;
  /// A stream of new versions. Its event times are ignored, and it does not hold back the watermark.
  std::optional<Stream<ModelVersion>> versions = {};
  std::optional<std::uint32_t> parallelism = {};
};

namespace detail {

template <class T, class Out, class FeaturesOf>
class Predict final : public ModelOperator {
 public:
  using Features = std::decay_t<std::invoke_result_t<FeaturesOf&, const T&>>;

  Predict(ModelPlan plan, FeaturesOf features_of) : ModelOperator(std::move(plan)), features_of_(std::move(features_of)) {}

  void process(BatchPtr batch, std::uint32_t input) override {
    if (input == kVersionsInput) {
      batch_of<ModelVersion>(*batch).records.consume([this](auto&& order) { follow(std::forward<decltype(order)>(order)); });
      return;
    }
    Batch<T>& in = batch_of<T>(*batch);
    std::vector<std::optional<Out>> predictions;
    const std::string version =
        score(rows_of(in.records), [&](const ModelScores& scores) { predictions = predictions_of(scores, in.size()); });
    auto out = std::make_unique<Batch<Predicted<T, Out>>>();
    std::vector<Predicted<T, Out>>& results = out->records.own();
    results.reserve(in.size());
    in.records.consume(
        [&]<class R>(R&& record) { results.push_back({std::forward<R>(record), std::move(predictions[results.size()]), version}); });
    out->times = std::move(in.times);
    out->origin = std::move(in.origin);
    context().emit(0, std::move(out));
  }

 private:
  ModelRows rows_of(const Records<T>& records) {
    ModelRows rows{records.size(), std::vector<ModelValues>(signature().inputs.size())};
    for (std::size_t row = 0; row < records.size(); ++row) {
      const Features& features = std::invoke(features_of_, records[row]);
      ModelValues* column = rows.columns.data();
      for_each_field<Features>([&](const auto& field) { add_model_value(features.*field.member, row, *column++, rows); });
    }
    return rows;
  }

  static std::vector<std::optional<Out>> predictions_of(const ModelScores& scores, std::size_t size) {
    std::vector<std::optional<Out>> predictions(size);
    for (std::size_t row = 0; row < scores.rows.size(); ++row) {
      Out& prediction = predictions[scores.rows[row]].emplace();
      const ModelValues* column = scores.columns.data();
      for_each_field<Out>([&](const auto& field) { read_model_value(*column++, row, prediction.*field.member = {}); });
    }
    return predictions;
  }

  FeaturesOf features_of_;
};

/// Connects the stream of versions to a model operator, through version_funnel().
void feed_model_versions(const Stream<ModelVersion>& versions, NodeId model);

}  // namespace detail

/// `features_of(record)` returns a record whose fields are the model's inputs; std::identity() takes the stream's own. The fields of Out
/// are its outputs. The job fails when it starts if the first version does not fit them.
template <class Out, class T, class FeaturesOf>
Stream<Predicted<T, Out>> predict(const std::string& name, const Stream<T>& stream, FeaturesOf features_of, const PredictOptions& options) {
  using Features = std::decay_t<std::invoke_result_t<FeaturesOf&, const T&>>;
  static_assert(detail::ModelInputs<Features>,
                "predict: the features must be a WEIR_RECORD of numbers, bool and strings, and of vectors and optionals of these");
  static_assert(
      detail::ModelOutputs<Out>,
      "predict: the prediction must be a WEIR_RECORD of numbers, bool and strings, vectors of these, and maps from classes to numbers");
  if constexpr (detail::ModelInputs<Features> && detail::ModelOutputs<Out>) {
    const ModelPlan plan(options.model, detail::model_columns<Features>(), detail::model_columns<Out>());
    const auto results = stream.template per_record_step<Predicted<T, Out>>(
        "predict", named("predict", name, {.parallelism = options.parallelism}),
        [plan, features_of] { return std::make_unique<detail::Predict<T, Out, FeaturesOf>>(plan, features_of); });
    if (options.versions) detail::feed_model_versions(*options.versions, results.node());
    return results;
  } else {
    return {stream.graph(), stream.node(), stream.port()};
  }
}

}  // namespace weir
