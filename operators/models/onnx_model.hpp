// Columns as the tensors of an ONNX model, whose first dimension is the rows.
//
// Inputs take the columns of their names. If no input has the name of a column, they take the columns in order, each as many as it has
// values for a row. Lists count with all their values.
#pragma once

#include <weir/operators/model.hpp>

namespace weir {

/// See load_model().
std::unique_ptr<Model> load_onnx_model(std::string_view bytes, const ModelSignature& signature);

}  // namespace weir
