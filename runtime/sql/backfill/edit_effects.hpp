// The effects of continuing an edited script from the old script's state, without a backfill. See README.md for the rules.
#pragma once

#include <weir/graph/plan_effects.hpp>
#include <weir/sql/plan_difference.hpp>

namespace weir::sql {

PlanEffects effects_of_edit(const PlanDifference& difference);

/// Returns the note about a view or sink that is not backfilled.
api::Note note_without_backfill(const PlanDifference& difference, const PlanOutput& output);
/// Returns a text such as " (columns kept: shop; added: total)". The output must have an old version.
std::string edited_columns(const PlanDifference& difference, const PlanOutput& output);

}  // namespace weir::sql
