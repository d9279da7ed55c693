// The form in which checkpoints, the spill table and the backlog hold the changes for a database; see staged_fields.hpp:
//
//   changes := (kind:number (table:number before:field after:field | event:field))*
//   kind    := a DatabaseAction, plus 256 if the change skips cascades
//
// The actions from Define to Suspend have an event. A Resume of the table 0 retries the tables that are held. A Mark has its name in `before`.
#pragma once

#include <weir/connectors/mirror_writer.hpp>
#include <weir/connectors/staged_fields.hpp>
#include <weir/connectors/table_statements.hpp>

namespace weir::databases {

/// Borrows from the staged bytes.
struct StagedChange {
  std::string_view bytes;
  SchemaVersion table = 0;  // the SourceTable::id
  RowChange row = {};       // has the action of any change
  std::optional<SchemaEvent> event = {};

  bool is_row() const { return row.action <= DatabaseAction::Delete; }
  bool is_command() const { return row.action >= DatabaseAction::Pause; }
};

void stage_change(std::string& changes, const MirroredChange& change);
/// Removes the first change.
StagedChange take_change(std::string_view& changes);

}  // namespace weir::databases
