// The operator of ML_PREDICT. It adds a model's outputs to each row; they are NULL where the model cannot score the row.
#pragma once

#include <optional>

#include <weir/operators/model_options.hpp>
#include <weir/rows/function_layout.hpp>

namespace weir::rows {

struct PredictSpec {
  ModelOptions options;
  Fields inputs;  // the arguments under the model's names; model_vectors.hpp lists the types
  /// The added column that holds the name of the model version instead of an output.
  std::optional<std::size_t> version_column = {};
  Fields outputs = {};  // under the model's names
};

/// The rows of input 1, if it exists, have the fields of ModelVersion as strings, in that order. NULL counts as an empty string.
OperatorFactory predict_rows(const PredictSpec& spec, const FunctionLayout& layout);

}  // namespace weir::rows
