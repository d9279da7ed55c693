// The transaction of a session, which scopes its settings, its snapshot and its deferred edits. Statements outside BEGIN are in an implicit transaction, which
// ends at the next ReadyForQuery. The functions throw PostgresFailure. Not thread-safe.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <weir/shell/postgres_settings.hpp>
#include <weir/shell/query_runner.hpp>
#include <weir/shell/view_edit.hpp>

namespace weir::shell {

class PostgresTransaction {
 public:
  using SettingsPtr = std::shared_ptr<const SessionSettings>;  // shared with the savepoints
  /// The letters are those of ReadyForQuery.
  enum class Status : char { Idle = 'I', Open = 'T', Failed = 'E' };

  explicit PostgresTransaction(const SessionSettings& at_start);

  Status status() const { return status_; }
  const SettingsPtr& settings() const { return scope_.current; }
  void set(const sql::PostgresAssignment& assignment);
  /// The snapshot that the next query reads. Null unless the transaction is REPEATABLE READ or SERIALIZABLE.
  std::shared_ptr<ReadSnapshot> snapshot();

  /// The edits of materialized views that wait for COMMIT. Null outside a transaction block.
  ViewEdits* pending_edits() { return status_ == Status::Idle ? nullptr : &scope_.edits; }
  /// The new definitions in those edits.
  std::vector<std::string> deferred_definitions() const;

  void begin() { status_ = Status::Open; }
  void commit();
  void roll_back();
  /// Call it after an error. In the legacy dialect, the transaction continues.
  void fail();

  void save(const std::string& savepoint);
  void release(const std::string& savepoint);
  void roll_back_to(const std::string& savepoint);

 private:
  struct Scope {
    SettingsPtr current;
    SettingsPtr lasting;  // without the effects of SET LOCAL
    ViewEdits edits = {};
  };

  SettingsPtr with(const SettingsPtr& settings, const sql::PostgresAssignment& assignment) const;
  void restore(const Scope& earlier);
  void drop_savepoints_after(const std::string& savepoint);

  SettingsPtr at_start_;
  SettingsPtr committed_;
  Scope scope_;
  std::vector<std::pair<std::string, Scope>> savepoints_;
  std::shared_ptr<ReadSnapshot> snapshot_;
  Status status_ = Status::Idle;
};

}  // namespace weir::shell
