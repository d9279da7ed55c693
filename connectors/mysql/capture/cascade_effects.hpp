// The log lacks the rows that a cascading foreign key changes. A mirror's target repeats the cascade, but not exactly if it compares strings
// by another collation, has virtual columns, or lacks a parent; the mirror then verifies the table. The task repeats the cascade on kept
// rows. Any other scan has stale rows, and says so.
#pragma once

#include <weir/mysql/capture_session.hpp>

namespace weir::mysql::cdc {

/// Whether a change of a parent's row cascades. `columns` are as in Ancestors; `after` is empty if the row was deleted.
bool may_cascade(const std::set<std::string>& columns, const RowShape& shape, std::string_view before, std::string_view after);

class CascadeEffects {
 public:
  enum class Change : std::uint8_t { Update, Delete };

  explicit CascadeEffects(CaptureSession& session) : session_(session) {}

  /// Whether the changes of a table may have such effects.
  bool has_effects(const TableName& parent);
  /// These two are for such a table. `shape` is null if the row is not decoded.
  void on_change(const TableName& parent, const RowShape* shape, std::string_view before, std::string_view after);
  void on_undecoded_change(const TableName& parent, Change change);
  /// Any table may be an ancestor of a parent whose schema is unknown.
  void on_any_deletion(const TableName& table);
  /// Call it after the rows of an event. A cascade may have moved rows between the copied part of a kept table and the rest.
  void restart_copies();
  /// The requests for verifications do not outlast the task, so a mirror repeats them when it connects.
  void suspect_all();

 private:
  struct Effect {
    TableName child;
    std::set<std::string> columns;
    std::optional<databases::Suspicion> suspicion;  // for a mirror
    std::set<std::string> followers;                // the scans whose kept rows follow the cascade
  };

  void find_effects();

  CaptureSession& session_;
  std::uint64_t version_ = 0;
  std::multimap<TableName, Effect> effects_;  // by parent
  std::vector<TableName> with_unknown_ancestors_;
  std::set<std::pair<TableName, std::string>> disturbed_copies_;  // with their scans
};

}  // namespace weir::mysql::cdc
