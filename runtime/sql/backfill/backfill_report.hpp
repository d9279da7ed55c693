// Describes a planned backfill to the user and to the node that has received the upgrade.
#pragma once

#include <weir/graph/plan_effects.hpp>
#include <weir/sql/backfill_plan.hpp>

namespace weir::sql {

/// The backfill must be needed and possible.
BackfillEffects backfill_report(const PlanDifference& difference, const BackfillPlan& plan);

}  // namespace weir::sql
