// For a target that can neither store the changes of a held table nor reject single rows in a transaction. The task keeps the backlog and
// finds the dead letters before it stages a change.
//
// A fault that only the publisher finds comes too late for the backlog, so that table is abandoned (task_backlog.hpp). It is reported
// as the refusal of a staged row, or on the board under the table's latest version that the publisher has seen.
#pragma once

#include <weir/connectors/task_letters.hpp>

namespace weir::databases {

struct TaskKeeperOptions {
  MirrorPolicy policy;
  bool is_history = false;  // the target stores changes, which a new copy cannot replace
  bool repeats_cascades = false;
  bool keeps_truncated_rows = false;  // among the later rows, unless the behavior is Evolve
  /// The encoder then gets Marks. In `before`, they have the packed IDs of the tables whose changes are not all staged.
  bool takes_marks = false;
  LetterOptions letters = {};
  /// The RefusedRow::text of the table's rows.
  std::function<std::string(const TableDefinition&)> refusal_text = {};
};

/// The encoder gets no actions from CopyEnd to Resume. It refuses a row as StagingOptions describes.
MakeTableKeeper task_keeper(TaskKeeperOptions options);

}  // namespace weir::databases
