// UNION ALL: the rows of several relations, in no order between them.
#pragma once

#include <weir/sql/relation.hpp>

namespace weir::sql {

/// The inputs have the same types, but for where NULL is allowed. The columns have the names of the first.
RelationPtr union_all(Relations inputs, const Place& place);

}  // namespace weir::sql
