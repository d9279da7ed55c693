// Models that a server evaluates. Such a model is planned as a lookup table whose connector is the model's provider: its first column is
// the input, and the others are the outputs. The functions throw SqlError.
#pragma once

#include <weir/sql/function_call.hpp>

namespace weir::sql {

bool is_remote_model(const CatalogEntry& model);

/// Validates CREATE MODEL as far as that is possible without the provider's module.
void check_remote_model(const CatalogEntry& model);

/// Binds ML_PREDICT. `names` are those of the outputs in the result.
RelationPtr bind_remote_prediction(FunctionCall& call, const CatalogEntryPtr& model, const std::vector<std::string>& names);

}  // namespace weir::sql
