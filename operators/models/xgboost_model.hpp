// Columns as the features of an XGBoost model. A model with feature names takes the columns of these names, any other all columns in
// order. Its outputs are
//
//   prediction      what Booster.predict gives
//   label           of a classifier: the number of the class
//   probabilities   of a classifier that has them: one for each class, also where there are two
#pragma once

#include <weir/operators/model.hpp>

namespace weir {

/// See load_model().
std::unique_ptr<Model> load_xgboost_model(std::string_view bytes, const ModelSignature& signature);

}  // namespace weir
