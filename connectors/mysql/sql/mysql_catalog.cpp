// Reads the definitions of a JDBC catalog from MySQL or MariaDB.
#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/mysql/table_metadata.hpp>
#include <weir/mysql_tables/mysql_address.hpp>
#include <weir/tables/table_catalog.hpp>

namespace weir::rows {
namespace {

constexpr Duration kCatalogTimeout{30'000};  // far longer than a SHOW statement takes

/// The smallest type that holds all values of the column.
std::string catalog_type_of(const mysql::ColumnMetadata& column) {
  static const std::map<std::string, std::array<const char*, 2>> by_sign{
      {"tinyint", {"TINYINT", "SMALLINT"}}, {"smallint", {"SMALLINT", "INT"}},        {"mediumint", {"INT", "INT"}},
      {"int", {"INT", "BIGINT"}},           {"bigint", {"BIGINT", "DECIMAL(20, 0)"}}, {"year", {"INT", "INT"}},
      {"float", {"FLOAT", "FLOAT"}},        {"double", {"DOUBLE", "DOUBLE"}},         {"date", {"DATE", "DATE"}}};
  const std::string& type = column.type;
  const std::string size = std::to_string(column.size);
  if (by_sign.contains(type)) return by_sign.at(type)[column.is_unsigned ? 1 : 0];
  if (type == "decimal") return column.size > 38 ? "STRING" : "DECIMAL(" + size + ", " + std::to_string(column.scale) + ")";
  if (type == "datetime" || type == "timestamp") return "TIMESTAMP(" + size + ")";
  if (type == "time") return "TIME(" + std::to_string(std::min(column.size, 3U)) + ")";
  // Not BYTES, whose order differs between jdbc and mysql-cdc, as it does in Flink.
  if (type == "bit") return column.size == 1 ? "BOOLEAN" : column.size < 64 ? "BIGINT" : "DECIMAL(20, 0)";
  if (type.ends_with("char") && column.size > 0) return "VARCHAR(" + size + ")";  // the server does not pad a CHAR
  return !column.collation.empty() || type == "json" || type == "uuid" || type.starts_with("inet") ? "STRING" : "BYTES";
}

class MySqlCatalogReader final : public CatalogReader {
 public:
  explicit MySqlCatalogReader(MySqlAddress address) : address_(std::move(address)), server_(address_.server, stop_) {
    server_.expect_answers_within(kCatalogTimeout);
  }

  std::vector<std::string> databases() override {
    return names("SHOW DATABASES WHERE `Database` NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys')");
  }
  std::vector<std::string> tables(const std::string& database) override { return names("SHOW TABLES FROM " + mysql::quote_name(database)); }

  std::optional<CatalogTable> table(const std::string& database, const std::string& name) override {
    CatalogTable table{name};
    if (name.find_first_of(".`( ") != std::string::npos) table.options["table-name"] = mysql::quote_name(name);
    try {
      for (const mysql::ColumnMetadata& column : mysql::describe_columns(server_, {database, name})) {
        const bool keeps_bytes = column.type == "varbinary" || column.type.ends_with("blob");
        const bool converts_text = column.type == "char" || !(column.is_string() || keeps_bytes);
        table.columns.push_back({.name = column.name, .type = type_of(column), .converts_text = converts_text});
      }
      for (const mysql::UniqueIndex& index : mysql::unique_indexes(server_, {database, name})) {
        if (index.name == "PRIMARY") table.primary_key = index.columns;
      }
    } catch (const mysql::ServerError& error) {
      if (error.state() != "42S02" && error.state() != "42000") throw;  // no such table or database, or none that the user may see
      return std::nullopt;
    }
    // The key of a system-versioned table in MariaDB ends with a hidden column.
    std::erase_if(table.primary_key,
                  [&](const std::string& key) { return std::ranges::count(table.columns, key, &CatalogTable::Column::name) == 0; });
    return table;
  }

 private:
  std::string type_of(const mysql::ColumnMetadata& column) const {
    const bool is_boolean = address_.has_booleans && column.type == "tinyint" && column.size == 1 && !column.is_unsigned;
    const bool has_date = column.type.starts_with("date") || column.type == "timestamp";
    const bool is_nullable =
        column.is_nullable || column.is_generated || (has_date && address_.zero_dates == mysql::ValueRules::ZeroDates::Null);
    return (is_boolean ? "BOOLEAN" : catalog_type_of(column)) + (is_nullable ? "" : " NOT NULL");
  }

  std::vector<std::string> names(const std::string& statement) {
    return mapped(server_.run(statement), [](const mysql::Tuple& row) { return row.at(0).value_or(""); });
  }

  const MySqlAddress address_;
  StopSignal stop_;
  mysql::Connection server_;
};

}  // namespace

extern "C" void weir_mysql_catalog(const TableCatalog& catalog, std::unique_ptr<CatalogReader>& reader) {
  reader = std::make_unique<MySqlCatalogReader>(mysql_address(catalog.table_options("", "")));
}

}  // namespace weir::rows
