#include <weir/shell/postgres_error.hpp>

#include <weir/base/error_codes.hpp>

namespace weir::shell {
namespace {

std::string error_fields(const PostgresError& error) {
  const std::string severity = terminated(error.severity);
  const std::string routine = error.details.is(error_codes::kStalePlan) ? "R" + terminated("RevalidateCachedQuery") : "";
  const std::string hint = error.details->hint.empty() ? "" : "H" + terminated(error.details->hint);
  return "S" + severity + "V" + severity + "C" + terminated(std::string(error.state.code)) + "M" + terminated(error.message) + hint +
         routine + '\0';
}

std::string sqlstate_of_query(const QueryError& error) {
  switch (error.fault) {
    case QueryError::Fault::NotNow: return "55000";
    case QueryError::Fault::Ended: return "57014";
    case QueryError::Fault::Gone: return "40001";
    default: return error.sqlstate.empty() ? "42000" : error.sqlstate;
  }
}

}  // namespace

PostgresFailure::PostgresFailure(const QueryError& error) : PostgresFailure(sqlstate_of_query(error), error.message, error.details) {}

void send_error(PostgresChannel& channel, const PostgresError& error) { channel.send('E', error_fields(error)); }
void send_warning(PostgresChannel& channel, const std::string& message) {
  channel.send('N', error_fields({"WARNING", {"01000"}, message}));
}

}  // namespace weir::shell
