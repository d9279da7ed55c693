// Errors and notices as PostgreSQL's clients receive them.
#pragma once

#include <string>
#include <string_view>

#include <weir/node/query_support.hpp>
#include <weir/rows/sql_state.hpp>
#include <weir/shell/postgres_channel.hpp>

namespace weir::shell {

/// An error that ends a statement but not its session.
class PostgresFailure final : public SqlFailure {
 public:
  PostgresFailure(std::string_view state, const std::string& message, const SharedErrorDetails& details = {})
      : SqlFailure({state}, message, details) {}
  explicit PostgresFailure(const QueryError& error);
};

/// Drivers recognize this error, and prepare the statement again.
inline constexpr const char* kStalePlanMessage = "cached plan must not change result type";

struct PostgresError {
  const char* severity;
  SqlState state;
  std::string message;
  SharedErrorDetails details = {};
};
void send_error(PostgresChannel& channel, const PostgresError& error);
void send_warning(PostgresChannel& channel, const std::string& message);

}  // namespace weir::shell
