// What a change of a table means for the scans that read it. A mirror gets the change as a record, or copies the table again. Other scans
// cannot retract rows that the log does not have, so they warn or fail. The tables come from CaptureSession::edit().
#pragma once

#include <weir/mysql/capture_session.hpp>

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
  void copy_mirror_again(TrackedTable& table);
  void report_unlogged(const std::string& text);
  void report_deleted_rows(const TableName& name, const Scan& scan, ScanProgress& progress, const std::string& event);

  CaptureSession& session_;
};

}  // namespace weir::mysql::cdc
