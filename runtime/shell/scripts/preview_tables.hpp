// The outputs of a preview, which is a trial (table_connector.hpp) that returns its rows to the client.
#pragma once

#include <weir/graph/job_graph.hpp>
#include <weir/shell/preview_rows.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::shell {

/// Redirects the rows of every sink to `shown`, which must outlive the trial and its jobs.
rows::Trial preview_trial(PreviewRows& shown);

/// Materialized views have no connector, so this redirects their changes from state to `shown`.
void preview_views(JobGraph& graph, PreviewRows& shown);

}  // namespace weir::shell
