#include <weir/sql/alternatives.hpp>

namespace weir::sql {

std::string alternative_to_statement(std::string_view keywords) {
  const std::string_view verb = keywords.substr(0, keywords.find(' '));
  if (verb == "UPDATE") return "INSERT the new rows into a table with a primary key, or run the statement in the target system";
  if (verb == "MERGE") return "INSERT the new rows into a table with a primary key";
  if (verb == "DELETE" || verb == "TRUNCATE") return "run the statement in the target system";
  if (verb == "CALL") return "run the procedure with the tools of the target system";
  if (verb == "COMPILE") return "run the INSERT itself; an edited script keeps its compatible state without a compiled plan";
  return "remove the statement";
}

std::string alternative_to_catalog(std::string_view type) {
  if (type == "hive") return "the connector 'filesystem' reads and writes the files of a Hive table";
  if (type == "paimon") return "a catalog of the type 'iceberg' has tables with primary keys and upserts";
  if (type == "fluss") return "use 'kafka' for a log table, and 'upsert-kafka' or 'jdbc' for a table with a primary key";
  return "";
}

}  // namespace weir::sql
