// What a change of a table means for the scans that read it. A mirror gets the change as a record, or copies the table again. A scan
// that keeps its rows retracts them (keeping_policy.hpp). Other scans warn or fail. The tables come from CaptureSession::edit().
#pragma once

#include <weir/mysql/keeping_policy.hpp>

namespace weir::mysql::cdc {

/// Whether a name is one that gh-ost or pt-online-schema-change gives to its own tables.
bool is_shadow_table(std::string_view name);

class ScanPolicy {
 public:
  explicit ScanPolicy(CaptureSession& session) : session_(session) {}

  /// The schema is known, and may have changed. `rewritten` is that of an AlteredSchema.
  void on_schema(TrackedTable& table, const std::vector<std::string>& rewritten = {});
  /// The part of on_schema() that only warns or fails, for a schema that is not stored.
  void check_scans(const TrackedTable& table, const std::vector<std::string>& rewritten = {});
  void on_unknown_schema(TrackedTable& table);
  /// The table is new and empty.
  void on_create(TrackedTable& table, const Scan& scan);
  /// Moves the progress of the scans.
  void on_rename(TrackedTable& from, TrackedTable& to);
  /// Returns true if a scan expects another table to take the name, and so keeps its progress.
  bool on_drop(TrackedTable& table);
  void on_truncate(TrackedTable& table);
  void on_rewrite(TrackedTable& table);
  /// A session has written the table without logging complete rows. `setting` is the one that it lacked.
  void on_unreadable_write(TrackedTable& table, const std::string& setting);
  /// A mirror forgets the table. Unless the new progress is suspended, it copies the table again as a new one.
  void suspend(TrackedTable& table, ScanProgress progress);
  /// The same with a warning, for a table that cannot be captured.
  void hold(TrackedTable& table, const std::string& fault);

 private:
  databases::TableDefinition definition_of(const TrackedTable& table) const;
  void announce(const TrackedTable& table, const Scan& scan, ScanProgress& progress, const std::vector<std::string>& rewritten);
  void check_columns(const TrackedTable& table, const Scan& scan, const ScanProgress& progress, const std::vector<std::string>& rewritten);
  void check_zone(const TrackedTable& table, const Scan& scan, const ScanProgress& progress);
  void warn_of_limits(const TrackedTable& table, const Scan& scan);
  bool leave_name(const TableName& name, const Scan& scan, ScanProgress& progress, const std::string& event);
  bool has_shadow_copy(const TableName& name) const;
  void drop_unkept(const TableName& name, const Scan& scan, ScanProgress& progress);
  void copy_mirror_again(TrackedTable& table);
  void report_unlogged(const std::string& text);
  void report_deleted_rows(const TableName& name, const Scan& scan, ScanProgress& progress, const std::string& event);

  CaptureSession& session_;
  KeepingPolicy keeping_{session_};
};

}  // namespace weir::mysql::cdc
