// The optimiser's pass that orders joins. README.md describes it.
#pragma once

#include <weir/sql/estimator.hpp>
#include <weir/sql/optimiser.hpp>
#include <weir/sql/plan_choices.hpp>

namespace weir::sql {

struct JoinOrdering {
  PlanChoices stored = {};  // the choices with which the job's state was built; they are made again
  bool reorders = true;     // table.optimizer.join-reorder-enabled
  Estimator estimator;
  PlanChoices made = {};        // set by order_joins()
  Estimator sizes = estimator;  // for the choices of streaming plans, whose EXPLAIN shows no estimates

  /// True for a new job, unless the user wants its joins as they are written.
  bool chooses_freely() const { return stored.kind == PlanChoices::Kind::Batch && reorders; }
};

/// Filters must have been pushed down, and Calcs merged. Returns false if it has left the plan as it was.
bool order_joins(LogicalPlan& plan, JoinOrdering& ordering);

}  // namespace weir::sql
