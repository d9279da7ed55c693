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
  std::vector<sql::TextRow> columns;
  for (const ListedView& view : views) {
    schemata.insert({kCatalogName, view.schema});
    tables.push_back({kCatalogName, view.schema, view.name, "VIEW", std::to_string(view.job)});
    int position = 0;
    for (const auto& [name, type] : view.fields) {
      const PostgresType known = postgres_type(type);
      const auto digits = [&, &type = type](int number) {
        return type.id == rows::TypeId::Decimal ? std::optional(std::to_string(number)) : std::nullopt;
      };
      columns.push_back({kCatalogName, view.schema, view.name, name, std::to_string(++position), type.nullable ? "YES" : "NO",
                         known.long_name, known.name, digits(type.precision), digits(type.scale), std::to_string(known.oid),
                         std::to_string(known.modifier)});
    }
  }
  const std::vector<std::string> of_tables = {"table_catalog", "table_schema", "table_name", "table_type", "#job"};
  return {schema_view("schemata", {"catalog_name", "schema_name"}, {schemata.begin(), schemata.end()}),
          schema_view("tables", of_tables, tables), schema_view("views", of_tables, tables),
          schema_view("columns",
                      {"table_catalog", "table_schema", "table_name", "column_name", "#ordinal_position", "is_nullable", "data_type",
                       "udt_name", "#numeric_precision", "#numeric_scale", "#type_oid", "#type_modifier"},
                      columns)};
}

PostgresType postgres_type(const rows::DataType& type) {
  using enum rows::TypeId;
  switch (type.id) {
    case Boolean: return {16, 1, "bool", "boolean"};
    case TinyInt:
    case SmallInt: return {21, 2, "int2", "smallint"};
    case Int: return {23, 4, "int4", "integer"};
    case BigInt: return {20, 8, "int8", "bigint"};
    case Decimal: return {1700, -1, "numeric", "numeric", (type.precision << 16) + type.scale + 4};
    case Float: return {700, 4, "float4", "real"};
    case Double: return {701, 8, "float8", "double precision"};
    case Bytes: return {17, -1, "bytea", "bytea"};
    case Date: return {1082, 4, "date", "date"};
    case Time: return {1083, 8, "time", "time without time zone"};
    case Timestamp: return {1114, 8, "timestamp", "timestamp without time zone"};
    case TimestampLtz: return {1184, 8, "timestamptz", "timestamp with time zone"};
    default: return {25, -1, "text", "text"};
  }
}

}  // namespace weir::shell
