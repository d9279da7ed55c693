// Pushes the conjuncts of filters as far down as the relations allow. No conjunct enters a relation that has other readers, since that
// relation would then be computed twice.
#pragma once

#include <weir/sql/optimiser.hpp>

namespace weir::sql {

void push_filters(LogicalPlan& plan);

}  // namespace weir::sql
