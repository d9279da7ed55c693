// The part of every mirror sink that runs in its task: it keeps the source's schema in state, stages rows and schema events in their order,
// and reports the published schema changes.
#pragma once

#include <weir/connectors/mirror_board.hpp>
#include <weir/connectors/schema_change_log.hpp>
#include <weir/connectors/staged_sink.hpp>
#include <weir/dataflow/fencing_token.hpp>

namespace weir::databases {

/// The record that StagingOptions::encode gets. It has either an event, or else a row or a command.
struct MirroredChange {
  const SourceTable& table;
  const DatabaseChange* row;
  const SchemaEvent* event;
};

using MirrorWriterPtr = std::unique_ptr<SinkWriter<DatabaseChange>>;
/// Is called on the task's thread before the changes of a checkpoint are published.
using FencingListener = std::function<void(const FencingToken&)>;

/// The writer and the publishers of `staging` own the log and the board. Only a sink with a board has a state for each table, and gets the
/// actions from CopyEnd on.
MirrorWriterPtr make_mirror_writer(StagingOptions staging, std::shared_ptr<SchemaChangeLog> log, FencingListener listener = {},
                                   std::shared_ptr<MirrorBoard> board = {});

}  // namespace weir::databases
