// Builds the job graphs during and after a backfill.
#pragma once

#include <weir/sql/backfill_plan.hpp>

namespace weir::sql {

/// Adds the hidden operators to `running`, the graph of the old script.
/// `plan_old_again` returns a second graph of the old script, whose sources share nothing with the running ones.
JobGraph graph_during_backfill(JobGraph running, const std::function<JobGraph()>& plan_old_again, const ScriptVersion& old,
                               const ScriptVersion& now, const BackfillPlan& plan, const BackfillOptions& options);

/// Returns the item of backfill::kSinksOption for a sink that receives a difference or its history.
std::string delivery_item(const BackfillOutput& output, const ScriptVersion& now);
/// Returns the name of the operator that delivers rows to this sink.
std::string delivery_name(const std::string& sink);
/// Returns the job's graph with such an operator before each sink that `items` lists.
JobGraph graph_with_deliveries(const PlannedJob& job, const std::vector<std::string>& items);

}  // namespace weir::sql
