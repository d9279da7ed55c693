// The columns of rows as those of a model, and back.
//
//   in    BOOLEAN, integers, FLOAT, DOUBLE and texts; an ARRAY of them
//   out   the same; a MAP from the classes, texts or integers, to a number
#pragma once

#include <optional>

#include <weir/operators/model.hpp>
#include <weir/rows/vector.hpp>

namespace weir::rows {

/// Absent for a type that no model takes or gives.
std::optional<ModelColumn> model_column_of(const Field& field);

ModelRows model_rows_of(const Vectors& columns, std::size_t size);

/// An entry for each row that was scored. Throws Failure for an integer that the field's type cannot hold.
Vector vector_of_scores(const ModelValues& values, const Field& field);

}  // namespace weir::rows
