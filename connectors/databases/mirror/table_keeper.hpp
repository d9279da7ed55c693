// The part of a mirror sink's task that keeps one table or row from stopping the others. A database holds tables itself, in the transactions
// of its rows. For Kafka and Iceberg, the task does that before it stages a change. For the task's thread.
#pragma once

#include <weir/connectors/mirror_board.hpp>
#include <weir/connectors/schema_change_log.hpp>
#include <weir/connectors/staged_sink.hpp>

namespace weir::databases {

/// The record that StagingOptions::encode gets. It has either an event, or else a row or a command.
struct MirroredChange {
  const SourceTable& table;
  const DatabaseChange* row;
  const SchemaEvent* event;
};

class TableKeeper {
 public:
  /// They outlive the keeper.
  struct Parts {
    OperatorContext& context;
    const SourceSchema& schema;
    StagedSink& sink;
    SchemaChangeLog& log;
    const MirrorBoard& board;
  };

  virtual ~TableKeeper() = default;

  /// Stages the change, or sets it aside. The table of a command has the ID 0 if the schema lacks it.
  virtual void take(const MirroredChange& change) = 0;
  /// Takes a row that was staged, and that the target has refused.
  virtual void take_refusal(const RefusedRow& /*row*/) {}
  /// Is called about once a second. Returns true if it has staged changes or changed its state.
  virtual bool tend(ProcessingTime now) = 0;
  /// The tables that do not simply follow their sources, under their current names.
  virtual std::vector<api::MirrorTableInfo> tables() const = 0;
  virtual void before_snapshot() {}
  /// The stream has ended.
  virtual void finish() = 0;
};

/// Is called while the operator opens, so the keeper may declare state.
using MakeTableKeeper = std::function<std::unique_ptr<TableKeeper>(const TableKeeper::Parts&)>;

}  // namespace weir::databases
