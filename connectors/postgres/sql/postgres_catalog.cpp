// Reads the definitions of a JDBC catalog from PostgreSQL. A table is named "schema.table"; the schema public may be left out.
#include <algorithm>

#include <weir/base/mapped.hpp>
#include <weir/encoding/ascii.hpp>
#include <weir/postgres_tables/postgres_address.hpp>
#include <weir/tables/table_catalog.hpp>

namespace weir::rows {
namespace {

constexpr Duration kCatalogTimeout{30'000};  // far longer than a query of the system catalogs takes

constexpr const char* kCatalogRelations =
    " FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE relkind IN ('r', 'p', 'v', 'm', 'f') ";

/// Name, NOT NULL, base type, its modifier, dimensions and position in the primary key. The recursion resolves domains and arrays.
std::string catalog_columns_query(const std::string& oid) {
  return "WITH RECURSIVE a AS (SELECT * FROM pg_attribute WHERE attnum > 0 AND NOT attisdropped AND attrelid = " + oid +
         "), r (attnum, type, modifier, is_array, step) AS (SELECT attnum, atttypid, atttypmod, false, 0 FROM a UNION ALL "
         "SELECT attnum, CASE typtype WHEN 'd' THEN typbasetype ELSE typelem END, greatest(modifier, typtypmod), "
         "is_array OR typtype <> 'd', step + 1 FROM r JOIN pg_type t ON t.oid = type WHERE typtype = 'd' OR typinput = "
         "'array_in'::regproc) "
         "SELECT DISTINCT ON (attnum) attname, attnotnull, typname, modifier, CASE WHEN is_array THEN greatest(attndims, 1) ELSE 0 END, "
         "(SELECT array_position(conkey, attnum) FROM pg_constraint WHERE conrelid = attrelid AND contype = 'p'), "
         "EXISTS (SELECT FROM pg_collation c WHERE c.oid = attcollation AND to_jsonb(c) ->> 'collisdeterministic' = 'false') "
         "FROM a JOIN r USING (attnum) JOIN pg_type t ON t.oid = type ORDER BY attnum, step DESC";
}

std::string sql_type_of_numeric(int modifier) {
  if (modifier < 0) return "DECIMAL(38, 18)";  // as in Flink
  const int precision = (modifier - 4) >> 16;
  const int scale = (modifier - 4) & 0xffff;
  return precision > 38 || scale > precision ? "STRING" : "DECIMAL(" + std::to_string(precision) + ", " + std::to_string(scale) + ")";
}

/// A type without a counterpart is read and written as its text.
std::string sql_type_of_postgres(const std::string& name, int modifier) {
  static const std::map<std::string, std::string> plain{{"bool", "BOOLEAN"},  {"int2", "SMALLINT"}, {"int4", "INT"},
                                                        {"int8", "BIGINT"},   {"oid", "BIGINT"},    {"float4", "FLOAT"},
                                                        {"float8", "DOUBLE"}, {"bytea", "BYTES"},   {"date", "DATE"}};
  if (plain.contains(name)) return plain.at(name);
  if (name == "numeric") return sql_type_of_numeric(modifier);
  const auto sized = [](const char* type, int size) { return type + ("(" + std::to_string(size) + ")"); };
  const int digits = modifier < 0 ? 6 : modifier;
  if (name == "timestamp") return sized("TIMESTAMP", digits);
  if (name == "timestamptz") return sized("TIMESTAMP_LTZ", digits);
  if (name == "time") return sized("TIME", std::min(digits, 3));
  if (name == "varchar" && modifier > 4) return sized("VARCHAR", modifier - 4);
  if (name == "bpchar" && modifier > 4) return sized("CHAR", modifier - 4);
  return "STRING";
}

class PostgresCatalogReader final : public CatalogReader {
 public:
  explicit PostgresCatalogReader(const TableCatalog& catalog) : catalog_(catalog) {}

  std::vector<std::string> databases() override {
    return names(catalog_.default_database(), "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate");
  }

  std::vector<std::string> tables(const std::string& database) override {
    return names(database,
                 std::string("SELECT nspname || '.' || relname") + kCatalogRelations + "AND nspname !~ '^(pg_|information_schema$)'");
  }

  std::optional<CatalogTable> table(const std::string& database, const std::string& name) override {
    if (!connections_.contains(database) && std::ranges::count(databases(), database) == 0) return std::nullopt;
    const std::string full = name.find('.') == std::string::npos ? "public." + name : name;
    const std::string exact = postgres::quote_text(full);
    const auto found = connection(database).run(
        std::string("SELECT c.oid, nspname, relname") + kCatalogRelations + "AND nspname || '.' || relname IN (" + exact + ", " +
        postgres::quote_text(ascii::lowercase(full)) + ") ORDER BY nspname || '.' || relname <> " + exact);
    if (found.empty()) return std::nullopt;
    const postgres::Tuple& relation = found.front();
    CatalogTable table{*relation[1] + "." + *relation[2]};
    table.options = {{"table-name", '"' + *relation[1] + "\".\"" + *relation[2] + '"'}, {"columns.case-sensitive", "true"}};
    std::map<int, std::string> key;
    for (const postgres::Tuple& column : connection(database).run(catalog_columns_query(*relation[0]))) {
      std::string type = sql_type_of_postgres(*column[2], std::stoi(*column[3]));
      for (int dimensions = std::stoi(*column[4]); dimensions > 0; --dimensions) type.insert(0, "ARRAY<") += ">";
      // Under a nondeterministic collation, an upsert keeps the stored spelling of its key.
      const bool keeps_text = (column[2] == "text" || column[2] == "varchar") && column[6] != "t";
      table.columns.push_back({.name = *column[0], .type = column[1] == "t" ? type + " NOT NULL" : type, .converts_text = !keeps_text});
      if (column[5]) key[std::stoi(*column[5])] = *column[0];
    }
    table.primary_key = map_values(key);
    return table;
  }

 private:
  postgres::Connection& connection(const std::string& database) {
    const postgres::Server server = jdbc_address(catalog_.table_options(database, "any")).server;
    postgres::Connection& open = connections_.try_emplace(database, server, stop_, postgres::Connection::Mode::Transactions).first->second;
    open.expect_answers_within(kCatalogTimeout);
    return open;
  }

  std::vector<std::string> names(const std::string& database, const std::string& query) {
    return mapped(connection(database).run(query), [](const postgres::Tuple& row) { return *row[0]; });
  }

  const TableCatalog& catalog_;
  StopSignal stop_;
  std::map<std::string, postgres::Connection> connections_;
};

}  // namespace

extern "C" void weir_postgres_catalog(const TableCatalog& catalog, std::unique_ptr<CatalogReader>& reader) {
  reader = std::make_unique<PostgresCatalogReader>(catalog);
}

}  // namespace weir::rows
