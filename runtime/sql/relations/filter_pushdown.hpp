// Moves the conjuncts of filters as far down as the relations let them. None goes into a relation that has other readers, which would
// then be computed twice.
#pragma once

#include <weir/sql/optimiser.hpp>

namespace weir::sql {

void push_filters(LogicalPlan& plan);

}  // namespace weir::sql
