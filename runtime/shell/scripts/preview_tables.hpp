// A preview must have no effects outside its process. It uses the real connectors through a wrapper that never creates a sink, keeps Kafka
// from committing offsets, and rejects during planning any source whose reads consume data.
#pragma once

#include <weir/graph/job_graph.hpp>
#include <weir/shell/preview_rows.hpp>
#include <weir/tables/table_connector.hpp>

namespace weir::shell {

/// Redirects the rows of every sink to `shown`, which must outlive the connectors and their jobs.
rows::TableConnectors preview_connectors(const rows::TableConnectors& real, PreviewRows& shown);

/// Materialized views have no connector, so this redirects their changes from state to `shown`.
void preview_views(JobGraph& graph, PreviewRows& shown);

}  // namespace weir::shell
