// The optimiser's passes that let joins share an index on the same table and key. README.md describes them.
#pragma once

#include <weir/sql/join_ordering.hpp>

namespace weir::sql {

/// For a new job, whose columns have been pruned and whose joins have been merged: returns the plan record's entries for shared indexes.
PlanChoices::Entries choose_shared_indexes(const LogicalPlan& plan, Estimator& sizes);

/// Inserts the chosen indexes into a plan whose columns have not been pruned. Returns the entries that it has applied.
PlanChoices::Entries share_indexes(LogicalPlan& plan, const PlanChoices::Entries& choices);

}  // namespace weir::sql
