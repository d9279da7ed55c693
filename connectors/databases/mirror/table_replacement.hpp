// Gives a table of the target the definition and the rows of another one, in place. If the key and the types allow it, only the rows that
// differ are written, so the others keep their child rows and the columns that users have added.
#pragma once

#include <weir/connectors/table_ddl.hpp>

namespace weir::databases {

struct ReplacedTable {
  TargetTable table;
  TargetName readable_as;  // until the statements that were planned earlier have run
  bool has_moved_rows;     // to another table, so that they need no archive
};

struct Replacement {
  std::vector<TableStatement> statements = {};
  bool has_ddl = false;
  std::optional<TargetName> archive = {};  // which gets the rows that the policy keeps
};

/// Whether the policy keeps data that `old` has and `successor` lacks.
bool loses_data(const MirrorTarget& target, const TargetTable& old, const TargetTable& successor);

/// Makes `successor` describe the old table afterwards. The table that it describes now is left for the caller to drop.
Replacement replace_rows(const MirrorTarget& target, ReplacedTable old, TargetTable& successor);

}  // namespace weir::databases
