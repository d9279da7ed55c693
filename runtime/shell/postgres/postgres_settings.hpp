// The settings of a session, and the statements that read no view, such as BEGIN and SET. Value types.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include <weir/rows/time_zone.hpp>
#include <weir/rows/view_rows.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

struct SessionSettings {
  sql::Reading reading = sql::Reading::Checkpoint;  // 'read'
  Duration time_limit = rows::kLongestQuery;        // statement_timeout
  rows::TimeZone zone = {};
  std::string zone_name = "UTC";  // in PostgreSQL's notation, where the sign of an offset is the opposite of Java's
  std::vector<std::string> search_path = {kPublicSchema};

  /// Returns the first schema of the search path that can exist in Weir.
  std::string current_schema() const;
};

struct StartupSettings {
  SessionSettings settings;
  std::vector<std::string> warnings;  // one for each setting that is ignored
};

/// Reads the parameters of a startup message, including those inside `options`. Throws Failure for an invalid `read` or
/// `statement_timeout`.
StartupSettings startup_settings(const std::string& startup);

/// Returns the command tag of a session statement such as SET or BEGIN, or nullopt for a query.
std::optional<std::string> session_tag(const std::string& statement);

/// A transaction isolates nothing, but it limits SET LOCAL, and ROLLBACK restores the time zone and the search path.
class SessionState {
 public:
  explicit SessionState(const SessionSettings& at_start)
      : at_start_(at_start), committed_(at_start), lasting_(at_start), current_(at_start) {}

  const SessionSettings& settings() const { return current_; }
  bool in_transaction() const { return in_transaction_; }

  /// Executes a statement that has a session_tag(). Throws Failure if it requests behavior that Weir cannot provide.
  void execute(const std::string& statement);
  /// Ends the implicit transaction of the statements since the last ReadyForQuery, unless BEGIN has made it explicit.
  void end_implicit_transaction();

 private:
  void commit();
  void set(const std::string& statement);

  SessionSettings at_start_;
  SessionSettings committed_;
  SessionSettings lasting_;  // without the effects of SET LOCAL
  SessionSettings current_;
  bool in_transaction_ = false;
  bool has_savepoint_ = false;
};

}  // namespace weir::shell
