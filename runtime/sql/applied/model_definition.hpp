// What CREATE MODEL says, checked and in the operator's terms. No file is read: the job does that when it starts.
#pragma once

#include <weir/rows/predict_rows.hpp>
#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// Its `inputs` are as INPUT has them, or empty. Throws SqlError for a bad column or option.
rows::PredictSpec spec_of_model(const CatalogEntry& model);

/// The type in which a model gets values of this one: decimals become DOUBLE. Throws SqlError if no model takes them.
rows::DataType model_input_type(const rows::DataType& type, const Place& place);

}  // namespace weir::sql
