// Checks that each table can be captured and is still the same table. The catalog is queried on every connection, and every few seconds
// while the WAL is read. A problem is an error before the job has begun to read the table. Afterwards it is a warning, as long as it can
// still be fixed.
#pragma once

#include <set>

#include <weir/postgres/capture_session.hpp>
#include <weir/postgres/table_drift.hpp>

namespace weir::postgres {

class CatalogWatch {
 public:
  explicit CatalogWatch(CaptureSession& session) : session_(session) {}

  /// Fails the job unless all tables can be captured, whatever the publication is. Returns their shapes.
  std::vector<TableShape> inspect(Connection& server);
  /// Fails unless the publication has all that the job reads of the tables that it has not begun.
  void require_new_tables_published(Connection& server) const;
  /// Compares a table with what it was. Fails the job, or returns the steps to hand on. Call it in a transaction of repeatable reads.
  std::vector<Captured> check(Connection& server, std::size_t index);
  /// The same for all tables, in a transaction of its own.
  std::vector<Captured> check_all(Connection& server);
  /// As of the table's last check.
  const TableShape& shape(std::size_t index) const { return shapes_[index]; }

  /// An expression of SQL whose value changes if one of the tables is altered, dropped or rewritten, or gets other partitions.
  std::string fingerprint() const;
  /// Whether each name still belongs to the table that is read.
  bool have_same_names(Connection& server) const;
  /// Whether the log was read as far as a check has asked for.
  bool can_settle_doubt() const;

 private:
  std::vector<Captured> compare(Connection& server, std::size_t index);
  void require_capturable(Connection& server, std::size_t index, const std::vector<TableShape>& shapes) const;
  TableShape read_same_table(Connection& server, std::size_t index) const;
  void require_same_names() const;
  void require_key(std::size_t index, const TableShape& shape) const;
  void require_published(std::size_t index, const TableShape& shape) const;
  /// Empty while the verdict waits for the reader to catch up with the WAL.
  std::optional<TableDrift> judge_drift(Connection& server, std::size_t index);
  std::vector<Captured> standing_notices(std::size_t index);

  /// The moment at which a table was seen with a drift that the log may explain.
  struct AwaitedLog {
    Lsn lsn = 0;  // 0 if nothing is in question
    std::uint32_t horizon = 0;
  };

  CaptureSession& session_;
  std::vector<TableShape> shapes_;
  std::vector<AwaitedLog> awaited_;  // by table
  std::set<std::string> reported_;   // the persistent problems that were reported
};

}  // namespace weir::postgres
