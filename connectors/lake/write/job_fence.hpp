// Keeps an earlier run of a restored job from committing beside the later one. The later run stores its epoch in a marker with each commit,
// and a run that finds a higher epoch than its own fails. A job that was never restored stores nothing. Pure.
#pragma once

#include <weir/dataflow/fencing_token.hpp>
#include <weir/lake/sink_options.hpp>

namespace weir::lake {

/// Returns the marker that the job's next commit must set, if any. Throws PermanentFailure if a later run has committed to the table.
Markers pass_fence(const FencingToken& token, const SinkOptions& options, const TableDescription& table);

}  // namespace weir::lake
