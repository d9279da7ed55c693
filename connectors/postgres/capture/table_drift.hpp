// What has happened to the rows of a table between two of its shapes, without a change in the log. The catalog alone cannot tell TRUNCATE
// from VACUUM FULL, or a new partition from one that brings rows. Rows can: each has the number of the transaction that wrote it.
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
};

bool has_new_files(const TableShape& before, const TableShape& now);

/// Reads the rows of partitions that have come or got new files, until one gives the answer.
TableDrift find_drift(Connection& server, const ComparedTable& table);

}  // namespace weir::postgres
