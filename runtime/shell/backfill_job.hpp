// Applies the options of a backfill (dataflow/backfill_names.hpp) to the job of a script bundle.
#pragma once

#include <functional>

#include <weir/node/script_bundle.hpp>
#include <weir/sql/script.hpp>

namespace weir::shell {

using BundlePlanner = std::function<sql::PlannedScript(const ScriptBundle&, const Options&)>;

/// Returns the job's own graph if it has no such options. `plan` is called for the edited script. Throws Failure.
JobGraph graph_with_backfill(const ScriptBundle& bundle, const sql::ScriptJob& job, const Options& options, const BundlePlanner& plan);

/// Returns the views and sinks that have missed a backfill, given the options of a job on a cluster.
std::vector<std::string> incomplete_results_of(const Options& options);

struct BackfilledJob {
  const Options& options;
  const std::vector<std::string>& lost_inputs;  // as in wire::ViewJob
};

struct BackfillProspect {
  std::string obstacle = {};  // empty if the backfill is possible now
  bool needs_topic = false;   // it reads Kafka messages again, which may expire before it runs
};

/// Finds out whether a requested backfill could lead from one plan of a job to the other.
BackfillProspect prospect_of_backfill(const sql::PlannedJob& before, const sql::PlannedJob& after, const BackfilledJob& job);

/// Returns the name of a state that the second plan cannot take over from the first, or an empty string.
std::string changed_state(const sql::PlannedJob& before, const sql::PlannedJob& after);

}  // namespace weir::shell
