#include <weir/shell/postgres_error.hpp>

namespace weir::shell {
namespace {

constexpr std::pair<std::string_view, const char*> kSqlstatePhrases[] = {
    {"error: expected ", "42601"},
    {"is never closed", "42601"},
    {"this subquery must have", "42601"},
    {"this input of", "42601"},
    {"there is no table", "42P01"},
    {"there is no database", "42P01"},
    {"there is no view", "42P01"},
    {"there is no catalog", "0A000"},
    {"has no column", "42703"},
    {"there is no column", "42703"},
    {"has no field", "42703"},
    {"there is no parameter", "42P02"},
    {"is ambiguous", "42702"},
    {"two tables are named", "42712"},
    {"Weir has no ", "42883"},
    {"there is no operator", "42883"},
    {" takes ", "42883"},
    {"cannot compare", "42883"},
    {"cannot be compared", "42883"},
    {"there is no type", "42704"},
    {"there is no object", "42704"},
    {"there is no setting", "42704"},
    {"must appear in GROUP BY", "42803"},
    {"is an aggregate or", "42803"},
    {"OVER is not allowed", "42P20"},
    {"the select list has no item", "42P10"},
    {"must appear in the select list", "42P10"},
    {"cannot be cast", "42846"},
    {"needs a BOOLEAN", "42804"},
    {"common type", "42804"},
    {" here, and ", "42804"},
    {"does not support", "0A000"},
    {"Weir supports", "0A000"},
    {"PostgreSQL ", "0A000"},
    {"a query can only read", "0A000"},
    {"division by zero", "22012"},
    {"overflow", "22003"},
    {"out of range", "22003"},
    {"does not fit", "22003"},
    {"the timestamp is out of range", "22008"},
    {"the date is out of range", "22008"},
    {"the interval is out of range", "22008"},
    {"invalid input for type timestamp", "22007"},
    {"invalid input for type interval", "22007"},
    {"invalid DATE", "22007"},
    {"invalid TIME", "22007"},
    {"invalid SMALLINT", "22003"},
    {"invalid INT", "22003"},
    {"invalid BIGINT", "22003"},
    {"invalid DECIMAL", "22003"},
    {"invalid unit", "22023"},
    {"invalid step", "22023"},
    {"invalid field", "22023"},
    {"there is no time zone", "22023"},
    {"invalid ", "22P02"},
    {"not a valid regular expression", "2201B"},
    {"length of a substring", "22011"},
    {"LIMIT must be", "2201W"},
    {"OFFSET must be", "2201X"},
    {"more than one row", "21000"},
    {"memory limit", "53200"},
    {"exceeds", "54000"},
    {"is nested more than", "54001"},
    {", for the value", "22000"},
    {"process ended", "XX000"},
};

std::string error_fields(const PostgresError& error) {
  const std::string severity = terminated(error.severity);
  const std::string routine = error.message == kStalePlanMessage ? "R" + terminated("RevalidateCachedQuery") : "";
  return "S" + severity + "V" + severity + "C" + terminated(error.state) + "M" + terminated(error.message) + routine + '\0';
}

const char* sqlstate_of_query(const QueryError& error) {
  switch (error.fault) {
    case QueryError::Fault::NotNow: return "55000";
    case QueryError::Fault::Ended: return "57014";
    case QueryError::Fault::Gone: return "40001";
    default: return sqlstate_of(error.message);
  }
}

}  // namespace

/// The earliest phrase decides, since a message has the user's values at its end.
const char* sqlstate_of(std::string_view message) {
  const char* state = "42000";
  std::size_t earliest = std::string_view::npos;
  for (const auto& [phrase, code] : kSqlstatePhrases) {
    if (message.find(phrase) >= earliest) continue;
    earliest = message.find(phrase);
    state = code;
  }
  // A cast has the same message for a number that is out of range and for a string that is no number.
  const bool casts_string = message.find(" in CAST(") != std::string_view::npos && message.find('\'') != std::string_view::npos;
  return casts_string && state == std::string_view("22003") ? "22P02" : state;
}

PostgresFailure::PostgresFailure(const QueryError& error) : PostgresFailure(sqlstate_of_query(error), error.message) {}

void send_error(PostgresChannel& channel, const PostgresError& error) { channel.send('E', error_fields(error)); }
void send_warning(PostgresChannel& channel, const std::string& message) { channel.send('N', error_fields({"WARNING", "01000", message})); }

}  // namespace weir::shell
