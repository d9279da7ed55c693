// Up to release 0.19, every task committed its own files. It numbered them under a random writer ID ("lane"), whose commit marker was the
// number of the last committed file.
#pragma once

#include <weir/lake/sink_options.hpp>
#include <weir/state/operator_state.hpp>

namespace weir::lake {

TableFile to_table_file(const DataFile& data, int spec_id);

/// Commits the files in such a task's state that the table lacks, and empties that state. The table must exist. Blocks.
void commit_legacy_files(TableLog& log, const SinkOptions& options, OperatorState& state);

}  // namespace weir::lake
