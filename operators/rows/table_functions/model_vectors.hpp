// Converts the columns of rows to the inputs of a model, and its outputs back.
//
//   in    BOOLEAN, integers, FLOAT, DOUBLE and texts; an ARRAY of them
//   out   the same; a MAP from the classes, texts or integers, to a number
#pragma once

#include <optional>

#include <weir/operators/model.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Returns nullopt for a type that no model accepts or produces.
std::optional<ModelColumn> model_column_of(const Field& field);

ModelRows model_rows_of(const Vectors& columns, std::size_t size);

/// Returns one entry per scored row. Throws Failure for an integer that does not fit the field's type.
Vector vector_of_scores(const ModelValues& values, const Field& field);

}  // namespace weir::rows
