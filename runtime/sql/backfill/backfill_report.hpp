// Describes a planned backfill to the user and to the node that has received the upgrade.
#pragma once

#include <weir/sql/backfill_plan.hpp>

namespace weir::sql {

/// Returns the entries that dataflow/backfill_names.hpp lists for kReportOperator.
std::map<std::string, std::string> backfill_report(const ScriptVersion& old, const ScriptVersion& now, const BackfillPlan& plan);

}  // namespace weir::sql
