// The settings of a session. A value type; its functions throw PostgresFailure.
#pragma once

#include <map>
#include <string>
#include <vector>

#include <weir/rows/view_rows.hpp>
#include <weir/shell/information_schema.hpp>
#include <weir/shell/postgres_values.hpp>
#include <weir/sql/postgres_order.hpp>
#include <weir/sql/view_query.hpp>

namespace weir::shell {

struct SessionSettings {
  std::map<std::string, std::string> assigned = {};  // by lower-case name

  // The values of some of those.
  sql::Reading reading = sql::Reading::Checkpoint;
  Duration time_limit = rows::kLongestQuery;
  ValueStyle style = {};
  std::vector<std::string> search_path = {kPublicSchema};

  bool is_legacy() const { return style.dialect == sql::PortDialect::Legacy; }
  std::string value_of(const std::string& name) const;
  void assign(const std::string& name, std::string value);
  /// Takes the value that a setting has in `from`.
  void restore(const std::string& name, const SessionSettings& from);
};

struct StartupSettings {
  SessionSettings settings;
  std::vector<std::string> warnings = {};  // one for each setting that is ignored
};

/// Applies the parameters of a startup message, including those inside `options`. Throws only for an invalid `read`, `statement_timeout` or
/// `weir.dialect`.
StartupSettings startup_settings(const std::string& startup, SessionSettings defaults);

}  // namespace weir::shell
