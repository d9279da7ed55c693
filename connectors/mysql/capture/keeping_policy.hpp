// Decides which tables the task keeps (row_keeper.hpp), and answers a change that the log does not list by retracting the kept rows and
// copying the table again.
//
// To follow cascades, the capture has one more scan, which has no output and selects the parents of kept tables. It reads only the changes
// of a parent, unless cascades also reach that parent. Such a parent is copied and kept, before its children.
//
// The tables come from CaptureSession::edit(). Lives in the capture's thread.
#pragma once

#include <weir/mysql/capture_session.hpp>

namespace weir::mysql::cdc {

/// Adds the scan of parents, if any scan keeps rows.
void add_parent_scan(CaptureOptions& options);

class KeepingPolicy {
 public:
  explicit KeepingPolicy(CaptureSession& session) : session_(session) {}

  /// Whether the task can apply all cascades that reach the kept rows of a scan.
  bool follows_cascades(const TrackedTable& table, const Scan& scan) const;
  /// The columns of the table's rows for a scan, including those that cascades need.
  RowShapePtr shape_of(const Scan& scan, const TableName& name, const TableSchema& schema, const ScanProgress& progress) const;

  /// Stops keeping the rows if the job's options or columns have changed since they were read.
  void on_restore(TrackedTable& table);
  /// Begins to keep a table that has no rows yet, or copies it again if its kept rows no longer fit.
  void on_schema(TrackedTable& table, const std::vector<std::string>& rewritten);
  void retract(const TableName& name, const Scan& scan, ScanProgress& progress);
  /// `cause` continues the sentence "table 'orders' ...".
  void copy_again(TrackedTable& table, const Scan& scan, const std::string& cause);
  void stop_keeping(TrackedTable& table, const Scan& scan, const std::string& cause);
  /// The capture has missed changes of a table, and so their cascades.
  void on_missed_changes(TrackedTable& table);
  void on_missed_cascade(const TableName& child, const std::string& scan, const TableName& parent);
  /// Answers a request of the task.
  void relieve_overflow();

 private:
  std::vector<std::string> cascade_columns(const Scan& scan, const TableName& name, const TableSchema& schema) const;
  databases::TableDefinition kept_definition(const TrackedTable& table, const Scan& scan) const;
  CascadeRules cascade_rules() const;
  void review(TrackedTable& table, const std::vector<std::string>& rewritten);
  void restart_copy(TrackedTable& table, const Scan& scan);

  CaptureSession& session_;
};

}  // namespace weir::mysql::cdc
