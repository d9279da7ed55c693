// Validates CREATE MODEL and converts it to the operator's specification. No file is read until the job starts.
#pragma once

#include <weir/rows/predict_rows.hpp>
#include <weir/sql/catalog.hpp>

namespace weir::sql {

/// Validates a model of any provider. Throws SqlError.
void check_model(const CatalogEntry& model);

/// The result's `inputs` are those of the INPUT clause, or empty. Throws SqlError for an invalid column or option.
rows::PredictSpec spec_of_model(const CatalogEntry& model);

/// Returns the type in which a model receives values of `type`: decimals become DOUBLE. Throws SqlError if no model accepts the type.
rows::DataType model_input_type(const rows::DataType& type, const Location& location);

}  // namespace weir::sql
