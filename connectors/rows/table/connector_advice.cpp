#include <weir/tables/connector_advice.hpp>

#include <algorithm>
#include <utility>

#include <weir/base/nearest_word.hpp>
#include <weir/base/text.hpp>
#include <weir/tables/option_tables.hpp>

namespace weir::rows {
namespace {

/// By a part of the connector's name; the first match applies.
constexpr auto kConnectorAlternatives = std::to_array<std::pair<std::string_view, std::string_view>>({
    {"-cdc", "capture the changes into Kafka, for example with Debezium, and read them with 'kafka' and the format 'debezium-json'"},
    {"doris", "write to 'kafka', and load the topic with a Routine Load job"},
    {"starrocks", "write to 'kafka', and load the topic with a Routine Load job"},
    {"clickhouse", "write to 'kafka', and read the topic with ClickHouse's Kafka table engine"},
    {"hudi", "write to an 'iceberg' table, which accepts updates, or append to a 'delta' table"},
    {"paimon", "write to an 'iceberg' table, which accepts updates, or append to a 'delta' table"},
    {"hive", "read or write the table's files with 'filesystem'"},
    {"hbase", "'jdbc' also supports lookups and upserts by key"},
    {"mysql", "use 'jdbc', or 'mysql-cdc' to read changes"},
    {"postgres", "use 'jdbc', or 'postgres-cdc' to read changes"},
    {"confluent", "use 'kafka' or 'upsert-kafka'"},
});

}  // namespace

std::string advice_on_connector(const std::string& name) {
  std::vector<std::string> names = option_table_names(OptionTable::Kind::Connector);
  if (std::erase(names, name) > 0) return "";  // this program cannot load its module
  const auto is_part = [&](std::string_view part) { return name.find(part) != std::string::npos; };
  const std::string list = "; the connectors are " + joined(names, ", ");
  for (const auto& [part, alternative] : kConnectorAlternatives) {
    if (is_part(part)) return "; " + std::string(alternative) + list;
  }
  if (const auto nearest = nearest_word(name, names)) return "; did you mean '" + *nearest + "'?";
  if (const auto variant = std::find_if(names.rbegin(), names.rend(), is_part); variant != names.rend())
    return "; try '" + *variant + "'" + list;
  return "; exchange the rows with that system through 'kafka' or 'filesystem'" + list;
}

}  // namespace weir::rows
