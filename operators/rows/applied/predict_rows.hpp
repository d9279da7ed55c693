// The operator of ML_PREDICT. It adds a model's outputs to each row; they are NULL where the model cannot score the row.
#pragma once

#include <optional>

#include <weir/operators/model_options.hpp>
#include <weir/rows/applying.hpp>

namespace weir::rows {

struct PredictSpec {
  ModelOptions options;
  Fields inputs;  // the arguments, as the model knows them; model_vectors.hpp has the types
  /// Which of the added columns has the name of the version, and is no output.
  std::optional<std::size_t> version_column = {};
  Fields outputs = {};  // as the model knows them
};

/// The rows of input 1, if there is one, have the fields of ModelVersion as texts, in that order; NULL is as empty.
OperatorFactory predict_rows(const PredictSpec& spec, const Applying& applying);

}  // namespace weir::rows
