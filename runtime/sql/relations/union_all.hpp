// UNION ALL: the rows of several relations, with no order between the inputs.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The inputs must have the same types, apart from nullability. The columns are named as in the first input.
RelationPtr union_all(Relations inputs, const Location& location);
bool is_union_all(const Relation& relation);

}  // namespace weir::sql
