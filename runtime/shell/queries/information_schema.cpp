#include <weir/shell/information_schema.hpp>

#include <set>

#include <weir/sql/view_query.hpp>

namespace weir::shell {
namespace {

/// A column name that begins with '#' is a BIGINT column; all others are strings.
sql::QueriedView schema_view(const char* name, const std::vector<std::string>& columns, const std::vector<sql::TextRow>& rows) {
  sql::QueriedView view{sql::kInformationSchema, name, {}};
  for (const std::string& column : columns) {
    const bool is_number = column.starts_with('#');
    view.fields.push_back({column.substr(is_number ? 1 : 0), rows::DataType::of(is_number ? rows::TypeId::BigInt : rows::TypeId::VarChar)});
  }
  return sql::listed_view(std::move(view), rows);
}

}  // namespace

std::vector<sql::QueriedView> information_schema(const std::vector<ListedView>& views) {
  std::set<sql::TextRow> schemata{{kCatalogName, kPublicSchema}};
  std::vector<sql::TextRow> tables;
  std::vector<sql::TextRow> only_views;
  std::vector<sql::TextRow> columns;
  for (const ListedView& view : views) {
    schemata.insert({kCatalogName, view.schema});
    const auto job = view.job == 0 ? std::nullopt : std::optional(std::to_string(view.job));
    tables.push_back({kCatalogName, view.schema, view.name, view.kind == 'r' ? "BASE TABLE" : "VIEW", job});
    if (view.kind != 'r') only_views.push_back(tables.back());
    int position = 0;
    for (const auto& [name, type] : view.fields) {
      const sql::PostgresColumnType column = sql::postgres_column_type(type, sql::PortDialect::Legacy);
      const sql::PostgresType& known = *sql::find_postgres_type(column.oid);
      const auto digits = [&, &type = type](int number) {
        return type.id == rows::TypeId::Decimal ? std::optional(std::to_string(number)) : std::nullopt;
      };
      columns.push_back({kCatalogName, view.schema, view.name, name, std::to_string(++position), type.nullable ? "YES" : "NO",
                         std::string(known.long_name), std::string(known.name), digits(type.precision), digits(type.scale),
                         std::to_string(known.oid), std::to_string(column.modifier)});
    }
  }
  const std::vector<std::string> of_tables = {"table_catalog", "table_schema", "table_name", "table_type", "#job"};
  return {schema_view("schemata", {"catalog_name", "schema_name"}, {schemata.begin(), schemata.end()}),
          schema_view("tables", of_tables, tables), schema_view("views", of_tables, only_views),
          schema_view("columns",
                      {"table_catalog", "table_schema", "table_name", "column_name", "#ordinal_position", "is_nullable", "data_type",
                       "udt_name", "#numeric_precision", "#numeric_scale", "#type_oid", "#type_modifier"},
                      columns)};
}

}  // namespace weir::shell
