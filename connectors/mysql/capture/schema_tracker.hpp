// Keeps the tables and schemas in the state equal to those that the server had at the position of the log.
//
// It applies the DDL in the log. If it has no schema to start from, or does not understand a statement, the schema is unknown, and it
// reads the server's catalog. The catalog describes the present, so it applies only from the last DDL on the table in the rest of the log.
#pragma once

#include <weir/mysql/logged_statement.hpp>
#include <weir/mysql/scan_policy.hpp>

namespace weir::mysql::cdc {

class SchemaTracker {
 public:
  explicit SchemaTracker(CaptureSession& session) : session_(session), policy_(session) {}

  /// The tables that exist now in the databases of the scans.
  std::vector<TableName> list_tables();
  /// Forgets the scans that the job no longer has, and gives new scans their tables.
  void start_scans(const std::vector<TableName>& tables);
  /// Adds an existing table to the scans that select it and do not have it yet.
  void discover(const TableName& name);

  void apply(const binlog::Query& query);
  void invalidate(const TableName& name);
  /// Finds those unknown schemas that can be found at this position. It is cheap if there are none.
  void resolve();

  /// For a mirror: copies the tables that were held, and whose faults are gone.
  void retry_held_tables();

  ScanPolicy& policy() { return policy_; }

 private:
  struct CatalogEntry {
    LogOffset valid_from;
    std::optional<TableSchema> schema;
    std::string fault;  // why a mirror must hold the table
  };

  bool is_watched(const std::string& database) const;
  void add_attributes(TrackedTable& table);
  void start_scan(const Scan& scan, const std::vector<TableName>& tables);
  CatalogEntry read_entry(const TableName& name);
  void read_catalog();
  void adopt(const TableName& name, CatalogEntry entry);

  void apply(const TableOperation& operation, const StatementContext& context);
  void apply_to_database(const TableOperation& operation, const binlog::Query& query);
  void create(const TableOperation& operation, const StatementContext& context);
  void alter(const TableOperation& operation, const StatementContext& context);
  void rename(const TableName& from, const TableName& to);
  void drop(const TableName& name);
  void edit_references(const TableName& parent, const std::function<void(ForeignKey&)>& edit);

  CaptureSession& session_;
  ScanPolicy policy_;
  std::uint64_t checked_version_ = 0;
  std::map<TableName, CatalogEntry> catalog_;
  std::set<TableName> invisible_;  // in the log, but not base tables that the user can see
};

}  // namespace weir::mysql::cdc
