// Whether a table can be captured, and whether it is still the one that was read so far. The catalog is asked at every connection, and
// every few seconds while the log is read. A job that has not begun to read a table refuses what it could not get right. One that has warns
// of that while there is time to mend it.
#pragma once

#include <set>

#include <weir/postgres/capture_session.hpp>
#include <weir/postgres/table_drift.hpp>

namespace weir::postgres {

class CatalogWatch {
 public:
  explicit CatalogWatch(CaptureSession& session) : session_(session), shapes_(session.tables()), awaited_(session.tables()) {}

  /// Fails the job unless all tables can be captured, whatever the publication is. Returns their shapes.
  std::vector<TableShape> inspect(Connection& server);
  /// Compares a table with what it was. Fails the job, or returns the steps to hand on. Call it in a transaction of repeatable reads.
  std::vector<Captured> check(Connection& server, std::size_t index);
  /// The same for all tables, in a transaction of its own.
  std::vector<Captured> check_all(Connection& server);
  /// As of the table's last check.
  const TableShape& shape(std::size_t index) const { return shapes_[index]; }

 private:
  TableShape read_same_table(Connection& server, std::size_t index) const;
  void require_key(std::size_t index, const TableShape& shape) const;
  void require_published(std::size_t index, const TableShape& shape) const;
  /// Empty while it waits for the log.
  std::optional<TableDrift> judge_drift(Connection& server, std::size_t index);
  std::vector<Captured> standing_notices(std::size_t index);

  CaptureSession& session_;
  std::vector<TableShape> shapes_;
  std::vector<Lsn> awaited_;    // by table: the log before this may explain its drift; 0: nothing is in question
  std::set<std::string> reported_;  // of what lasts
};

}  // namespace weir::postgres
