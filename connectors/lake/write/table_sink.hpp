// The operators that write to a Delta or Iceberg table exactly once. Parallel writers store files, and send their descriptions to one
// committer before each barrier. The committer adds them to the table when the checkpoint is complete.
#pragma once

#include <weir/dataflow/operator.hpp>
#include <weir/lake/sink_options.hpp>
#include <weir/lake/table_part_store.hpp>  // released programs expect its names here

namespace weir::lake {

/// A batch in the job's schema. A negative sign deletes the row's key; `signs` is empty if there are no deletions.
struct SignedRows {
  ParquetColumn rows;
  std::vector<std::int8_t> signs = {};
};

struct TableSink {
  SinkOptions options;
  std::function<SignedRows(const AnyBatch& batch)> convert;  // returns one row for each record; any thread
  bool is_keyed = false;                                     // the input is already partitioned by the primary key
};

/// The GraphNode::make of the sink, to which the planner adds the committer. Throws PermanentFailure for options that no table can have.
OperatorFactory table_sink_factory(const TableSink& sink);

/// A writer that commits its own files, for a sink that wraps it and therefore cannot have a separate committer.
std::unique_ptr<Operator> self_committing_writer(const TableSink& sink);

}  // namespace weir::lake
