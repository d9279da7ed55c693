// The part of every mirror sink that runs in its task: it keeps the source's schema in state, stages rows and schema events in their order,
// and reports the published schema changes.
#pragma once

#include <weir/connectors/table_keeper.hpp>
#include <weir/dataflow/fencing_token.hpp>

namespace weir::databases {

using MirrorWriterPtr = std::unique_ptr<SinkWriter<DatabaseChange>>;
/// Is called on the task's thread before the changes of a checkpoint are published.
using FencingListener = std::function<void(const FencingToken&)>;

/// The writer and the publishers of a sink own both.
struct MirrorLinks {
  explicit MirrorLinks(const SchemaChangePolicy& policy) : log(std::make_shared<SchemaChangeLog>(policy)) {}

  std::shared_ptr<SchemaChangeLog> log;
  std::shared_ptr<MirrorBoard> board = std::make_shared<MirrorBoard>();
};

struct MirrorWriterOptions {
  StagingOptions staging;
  MirrorLinks links;
  MakeTableKeeper keeper;
  FencingListener listener = {};
};

MirrorWriterPtr make_mirror_writer(MirrorWriterOptions options);

}  // namespace weir::databases
