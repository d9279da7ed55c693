// Finds out what happened to a table's rows between two catalog checks without a record in the WAL. The catalog alone cannot distinguish
// TRUNCATE from VACUUM FULL, or an empty new partition from one that was attached with rows. The rows can, because each has the id of the
// transaction that wrote it.
#pragma once

#include <weir/postgres/capture_progress.hpp>

namespace weir::postgres {

struct ComparedTable {
  const std::string& name;
  const std::vector<std::string>& columns;  // that the job reads
  const CaptureProgress& before;
  const TableShape& now;
};

/// Each is a sentence about the table.
struct TableDrift {
  std::vector<std::string> certain;
  std::vector<std::string> possible;  // it looks the same as a migration that keeps all values
  bool has_attached_rows = false;     // changes that the job has yet to read may show that the log has them
  bool may_have_lost_rows = false;    // by a TRUNCATE that is not in the log
};

bool has_new_files(const TableShape& before, const TableShape& now);

bool may_become_unlogged(const TableShape& table);
/// Whether such a table has a new file whose rows the log may lack, as after SET UNLOGGED and SET LOGGED. The log must have been read up to
/// the horizon of the present shape.
bool may_have_unlogged_load(Connection& server, const ComparedTable& table);

/// Reads the rows of partitions that have come or got new files, until one gives the answer.
TableDrift find_drift(Connection& server, const ComparedTable& table);

}  // namespace weir::postgres
