#include <weir/sql/alternatives.hpp>

#include <array>
#include <utility>

namespace weir::sql {
namespace {

using MessageAdvice = std::pair<std::string_view, std::string_view>;  // a part of a message, and the advice; the first match applies

constexpr auto kFeatureAlternatives = std::to_array<MessageAdvice>({
    {"' cannot be read: ", "the statements that use its tables are checked only in part; check again where its server is reachable"},
    {"of the type 'hive'", "the connector 'filesystem' reads and writes the files of a Hive table"},
    {"of the type 'paimon'", "a catalog of the type 'iceberg' has tables with primary keys and upserts"},
    {"of the type 'fluss'", "use 'kafka' for a log table, and 'upsert-kafka' or 'jdbc' for a table with a primary key"},
    {"the format 'orc'", "'parquet' is the columnar format that Weir supports"},
    {"'properties.sasl.", "authenticate with SASL/PLAIN, SASL/SCRAM or a TLS client certificate"},
    {"the statement UPDATE", "INSERT the new rows into a table with a primary key, or run the statement in the target system"},
    {"the statement MERGE", "INSERT the new rows into a table with a primary key"},
    {"the statement DELETE", "run the statement in the target system"},
    {"the statement TRUNCATE", "run the statement in the target system"},
    {"the statement CALL", "run the procedure with the tools of the target system"},
    {"the statement COMPILE", "run the INSERT itself; an edited script keeps its compatible state without a compiled plan"},
    {"EXECUTE PLAN", "run the INSERT from which the plan was compiled"},
    {"support the statement", "remove the statement"},
    {"support SHOW", "remove the statement"},
    {"DISTRIBUTED BY", "remove the clause"},
});

/// For messages that have no remedy after a semicolon.
constexpr auto kGeneralAlternatives = std::to_array<MessageAdvice>({
    {"SOURCE_WATERMARK", ""},
    {"has no function", "define it with CREATE FUNCTION, in SQL, Java or Python; SHOW FUNCTIONS lists the built-in functions"},
    {"has no table function", "write it with the Python API"},
    {"has no option", "remove the option; 'weir connectors NAME' lists the options of a connector"},
    {"' is not supported", "remove the option if the job can do without it; 'weir connectors NAME' lists the supported options"},
    {"names a store", "use a local path, S3 or HDFS"},
    {"there is no table or view", "if another file defines it, check both together: cat init.sql job.sql | weir sql --check -"},
    {"does not support", "see the manual's page \"Flink SQL compatibility\""},
});

}  // namespace

std::string_view alternative_to(std::string_view message) {
  const auto has = [&](std::string_view part) { return message.find(part) != std::string_view::npos; };
  for (const auto& [part, alternative] : kFeatureAlternatives) {
    if (has(part)) return alternative;
  }
  for (const auto& [part, alternative] : kGeneralAlternatives) {
    if (has(part) && !has("; ")) return alternative;
  }
  return "";
}

}  // namespace weir::sql
